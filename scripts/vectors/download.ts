/** Downloads a file of a GitHub repository at a fixed commit, within a limit of time and size. */

import { messageOf, usageFailure } from "../../command/failure.ts";

/** `repository` is OWNER/NAME/COMMIT. */
export type Download = (repository: string, path: string) => Promise<Buffer>;

const GITHUB = "https://raw.githubusercontent.com";
const DEADLINE_MS = 120_000;
/** The largest source has 4 MB. */
const BYTES_MAX = 16 * 1_024 * 1_024;

/** Throws CommandFailure "usage" if `mirror` is no plain HTTP address. */
export function downloaderOf(mirror: string = GITHUB): Download {
  if (!/^https?:\/\/[^@?#]+$/.test(mirror) || !URL.canParse(mirror))
    throw usageFailure("--mirror must be an http or https address without a password or a query");
  return async (repository, path) => {
    const url = `${mirror.replace(/\/$/, "")}/${repository}/${path.split("/").map(encodeURIComponent).join("/")}`;
    try {
      return await read(url);
    } catch (error) {
      const cause = error instanceof Error ? (error.cause ?? error) : error;
      throw new Error(`${url}: ${messageOf(cause)}`, { cause: error });
    }
  };
}

async function read(url: string): Promise<Buffer> {
  // A conversion can hold the thread for longer than a server keeps an idle connection.
  const { status, body } = await fetch(url, { headers: { connection: "close" }, signal: AbortSignal.timeout(DEADLINE_MS) });
  if (status !== 200 || body === null) {
    await body?.cancel();
    throw new Error(`status ${status}`);
  }
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > BYTES_MAX) throw new Error(`more than ${BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

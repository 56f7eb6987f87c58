/** `sealstone site --serve`: serves the written files on the loopback address, for trying the site. */

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import { CommandFailure, messageOf } from "../../../command/failure.ts";
import { whyForeignHost } from "../../../node/rpc/http/host_check.ts";
import type { VenueJson } from "../../client/venue_site.ts";
import { headersOf } from "./files.ts";

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".json": "application/json",
  ".svg": "image/svg+xml",
};
/** It admits no path that leaves the directory. */
const FILE = /^\/((?:assets\/)?\w[\w.-]*)?(?:\?.*)?$/;

/** Resolves when it listens. Throws CommandFailure. */
export async function serveSite(directory: string, venue: VenueJson): Promise<{ readonly ended: Promise<unknown> }> {
  const origin = new URL(venue.origin);
  const server = createServer((request, response) => {
    const foreign = whyForeignHost(request, origin.hostname);
    if (foreign !== undefined) return void response.writeHead(403, { connection: "close" }).end(`${foreign}\n`);
    const missing = (): void => void response.writeHead(404).end();
    const [path, name = "index.html"] = FILE.exec(request.url ?? "") ?? [];
    const type = TYPES[extname(name)];
    if (path === undefined || type === undefined) return missing();
    const headers = { ...headersOf(venue), "Content-Type": `${type}; charset=utf-8` };
    readFile(join(directory, name)).then((bytes) => response.writeHead(200, headers).end(bytes), missing);
  });
  const port = Number(origin.port || 80);
  try {
    await once(server.listen(port, "127.0.0.1"), "listening");
  } catch (cause) {
    throw new CommandFailure("environment", `port ${port} cannot be used: ${messageOf(cause)}`, { cause });
  }
  return { ended: once(server, "close") };
}

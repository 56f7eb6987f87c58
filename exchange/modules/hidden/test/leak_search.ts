/** HO25 Collects what validators store and serve, and searches it for numbers. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { assert } from "../../../../types/assert.ts";
import { formatUnits } from "../../../../types/assets/units.ts";
import { hidden } from "../api.ts";

/** The contents of all files under the directory. A store may delete one meanwhile. */
export function readFiles(directory: string, isWanted: (path: string) => boolean): Buffer[] {
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return entries
    .map((entry) => join(entry.parentPath, entry.name))
    .filter(isWanted)
    .flatMap((path) => {
      try {
        return [readFileSync(path)];
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
        return [];
      }
    });
}

/** A node's answers about the module, and about these transactions and their blocks. */
export async function readResponses(
  url: string,
  receipts: readonly { readonly hash: string; readonly height: number }[],
): Promise<Buffer[]> {
  const ofModule = [
    ...Object.keys(hidden.tables).map((table) => `tables/${table}?count=100`),
    ...Object.keys(hidden.events).map((event) => `events/${event}?count=100`),
    ...[1, 2].flatMap((pool) => [`queries/poolOf?pool=${pool}`, `queries/resultsOf?pool=${pool}`]),
  ];
  const paths = [
    "/metrics",
    "/v1/status",
    ...ofModule.map((path) => `/v1/modules/hidden/${path}`),
    ...receipts.flatMap(({ hash, height }) => [`/v1/transactions/${hash}`, `/v1/transactions/${hash}/details`, `/v1/blocks/${height}`]),
  ];
  const answers: Buffer[] = [];
  for (const path of paths) {
    const response = await fetch(url + path, { signal: AbortSignal.timeout(30_000) });
    assert(response.ok, `${path} is served, not refused with ${response.status}`);
    answers.push(Buffer.from(await response.arrayBuffer()));
  }
  return answers;
}

/** Whether the number or its negative occurs in either byte order, as such bytes in hex, in decimal, or with six decimals. */
export function occursIn(texts: readonly Buffer[], value: bigint): boolean {
  const size = value < 0n ? -value : value;
  assert(size >= 2n ** 32n, "a smaller number occurs by chance");
  const length = Math.ceil(size.toString(16).length / 2);
  const forms = [size, BigInt.asUintN(8 * length, -size)].flatMap((number) => {
    const bytes = Buffer.from(number.toString(16).padStart(2 * length, "0"), "hex");
    return [bytes, Buffer.from(bytes).reverse()].flatMap((each) => [each, each.toString("hex")]);
  });
  const float = Buffer.from(Float64Array.of(Number(size)).buffer);
  return [...forms, float, String(size), formatUnits(size, 6)].some((form) => texts.some((text) => text.includes(form)));
}

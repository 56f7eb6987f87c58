/** Fills a folder with vectors. A file is written only if its hash is right, and never overwritten. */

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { escapeControls, messageOf } from "../../command/failure.ts";
import type { Download } from "./download.ts";

/** Makes the bytes of a file from its sources. */
export type Recipe = (download: Download) => Promise<Buffer | string>;

export interface Vector {
  readonly file: string;
  readonly hash: string;
  readonly recipe: Recipe;
}

/** Fields of JSON that only describe it, and that no test reads. */
const REMARKS = new Set(["source", "note", "model", "columns", "haugPage", "modes", "layout", "kindEvidence", "regionNames"]);

/** Resolves to whether all files are there and right. One that fails does not stop the others. */
export async function provideVectors(
  vectors: readonly Vector[],
  { directory, download, print }: { readonly directory: string; readonly download: Download; readonly print: (line: string) => void },
): Promise<boolean> {
  const counts = { downloaded: 0, present: 0, failed: 0 };
  for (const vector of vectors) {
    try {
      const state = await provide(vector, join(directory, vector.file), download);
      counts[state]++;
      if (state === "downloaded") print(`downloaded ${vector.file}`);
    } catch (error) {
      counts.failed++;
      print(escapeControls(`failed ${vector.file}: ${messageOf(error)}`));
    }
  }
  print(`${counts.downloaded} downloaded, ${counts.present} already there, ${counts.failed} failed, in ${directory}`);
  return counts.failed === 0;
}

/** SHA-256 of what tests read: without the compression of a .gz file, and without the layout and remarks of a .json file. */
export function hashOf(file: string, bytes: Buffer): string {
  const hash = createHash("sha256");
  if (file.endsWith(".json")) hash.update(JSON.stringify(JSON.parse(bytes.toString()), withoutRemarks));
  else hash.update(file.endsWith(".gz") ? gunzipSync(bytes) : bytes);
  return hash.digest("hex");
}

const withoutRemarks = (key: string, value: unknown): unknown => (REMARKS.has(key) ? undefined : value);

async function provide({ file, hash, recipe }: Vector, path: string, download: Download): Promise<"downloaded" | "present"> {
  if (existsSync(path)) {
    if (hashOf(file, readFileSync(path)) === hash) return "present";
    throw new Error("the file that is there has another hash; remove it to download it again");
  }
  const made = await recipe(download);
  const bytes = typeof made === "string" ? Buffer.from(made) : made;
  const found = hashOf(file, bytes);
  if (found !== hash) throw new Error(`the download has the hash ${found}, not ${hash}; nothing was written`);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.part`, bytes);
  renameSync(`${path}.part`, path);
  return "downloaded";
}

/** The files of the commands: an owner's saved proofs, and what a keeper has learned. */

import { existsSync } from "node:fs";
import { rename, writeFile } from "node:fs/promises";
import { messageOf, systemCodeOf, usageFailure } from "../../../command/failure.ts";
import { readTextFile } from "../../../node/config/text_file.ts";
import { FILE_BYTES_MAX } from "../../../types/file_limits.ts";
import { type ProvenLeaf, provenLeafFields } from "../../../types/rent/leaf.ts";
import { type Schema, t } from "../../../types/schema/index.ts";
import { FIRST_MEMORY, type KeeperMemory, SAMPLE_MAX } from "./keeper/keeper.ts";

const proofs = t.object({ chainId: t.hash, leaves: t.list(t.object(provenLeafFields), 65_536) });
const memory = t.object({
  ranking: t.object({ weights: t.list(t.number, 3), method: t.enum("age", "model") }),
  sample: t.list(t.object({ account: t.account, asset: t.u32, idleDays: t.u32, activeDays: t.u32 }), SAMPLE_MAX),
  sampleDay: t.u32,
});

export const proofsText = (chainId: string, leaves: readonly ProvenLeaf[]): string =>
  `${JSON.stringify(proofs.write({ chainId, leaves }), undefined, 2)}\n`;

/** An existing file may hold the only copy of other proofs, so it is never replaced. Throws CommandFailure "usage". */
export async function writeProofs(path: string, text: string): Promise<void> {
  try {
    await writeFile(path, text, { flag: "wx", flush: true });
  } catch (error) {
    throw usageFailure(
      systemCodeOf(error) === "EEXIST" ? `${path} exists; name a new file` : `${path} cannot be written (${messageOf(error)})`,
    );
  }
}

/** Throws CommandFailure "usage". */
export async function readProofs(path: string): Promise<readonly ProvenLeaf[]> {
  // The chain id only tells a reader where the file is from, since a successor chain keeps the leaves of its origin.
  return (await readJson(path, { what: "proofs", schema: proofs })).leaves;
}

export async function readMemory(path: string | undefined): Promise<KeeperMemory> {
  if (path === undefined || !existsSync(path)) return FIRST_MEMORY;
  const read = await readJson(path, { what: "keeper's memory", schema: memory });
  if (read.ranking.weights.length !== 3) throw usageFailure(`${path} must have three weights; remove it to begin again`);
  return read;
}

export async function writeMemory(path: string, value: KeeperMemory): Promise<void> {
  try {
    await writeFile(`${path}.new`, JSON.stringify(memory.write(value)), { flush: true });
    await rename(`${path}.new`, path);
  } catch (error) {
    throw usageFailure(`${path} cannot be written (${messageOf(error)})`);
  }
}

async function readJson<T>(path: string, { what, schema }: { readonly what: string; readonly schema: Schema<T> }): Promise<T> {
  const text = await readTextFile(path, what, FILE_BYTES_MAX);
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    throw usageFailure(`${path} is no JSON (${messageOf(error)})`);
  }
  const value = schema.read(json);
  if (value === undefined) throw usageFailure(`${path} is no file of ${what}: ${schema.explain(json)}`);
  return value;
}

/** The CPU time of compiling, proving and verifying a full batch of private transfers in one shape. It needs o1js, and about a minute.
 *  Run: node exchange/modules/validity/bench/validity_bench.ts [small] */

import process from "node:process";
import { assert } from "../../../../types/assert.ts";
import { exampleOf } from "../crypto/example.ts";
import { encodeJob } from "../crypto/statement.ts";
import { compile } from "../node/kimchi/compile.ts";
import { requireLibrary } from "../node/kimchi/library.ts";
import { createVerifier } from "../node/kimchi/verifier.ts";
import { LATEST_VERSION, SHAPES } from "../wire/shapes.ts";

const shape = process.argv[2] === "small" ? "small" : "full";
const figures: Record<string, number> = { transfers: SHAPES[shape].places * SHAPES[shape].transfers };

async function measure<T>(name: string, run: () => T | Promise<T>): Promise<T> {
  const before = process.cpuUsage();
  const result = await run();
  const { user, system } = process.cpuUsage(before);
  figures[name] = Math.round((user + system) / 1_000);
  return result;
}

const circuit = { shape, version: LATEST_VERSION } as const;
const example = exampleOf(circuit);
const verify = await measure("verifierStartMs", createVerifier);
const { prove } = await measure("compileMs", () => compile(requireLibrary(), circuit));
const proof = await measure("proveMs", () => prove(example));
const job = encodeJob({ ...circuit, inputs: example.inputs, proof });
assert(await measure("verifyMs", () => verify(job)), "the proof holds");
const memoryMb = Math.round(process.resourceUsage().maxRSS / 1_024);
process.stdout.write(`${JSON.stringify({ ...figures, proofBytes: proof.length, memoryMb }, undefined, 2)}\n`);

/** Rewrites the verification keys and stored proofs of the latest version of validity, after a deliberate change of its circuit. Once
 *  that version is released, such a change needs the next one (ZK1). It takes no arguments, and about a minute. */

import { Buffer } from "node:buffer";
import { writeFileSync } from "node:fs";
import { exampleOf } from "../../../crypto/validity/example.ts";
import { LATEST_VERSION, SHAPE_NAMES } from "../../../types/validity/shapes.ts";
import { startProver } from "../node/kimchi/prover.ts";
import { derivationOf } from "./derivation.ts";
import { DERIVATIONS } from "./pinned_derivations.ts";

const textOf = (bytes: Uint8Array): string =>
  `\`\n${Buffer.from(bytes)
    .toString("base64")
    .replace(/.{136}/g, "$&\n")}\``;

const [derivations, version]: [Record<string, string>, typeof LATEST_VERSION] = [{ ...DERIVATIONS }, LATEST_VERSION];
for (const shape of SHAPE_NAMES) {
  const prover = startProver(shape);
  const [key, proof] = [await prover.key, await prover.prove(exampleOf({ shape, version }))];
  await prover.stop();
  const header = `/** ZK1: the ${shape} shape's verification key in version ${version}, and a proof of its example, in base64. pin_keys.ts writes it. */`;
  const text = `${header}\n\nexport const KEY: string = ${textOf(key)};\n\nexport const PROOF: string = ${textOf(proof)};\n`;
  writeFileSync(new URL(`../node/kimchi/pinned/${shape}_${version}.ts`, import.meta.url), text);
  derivations[`${shape}${version}`] = derivationOf({ shape, version }, key);
}
const lines = Object.entries(derivations).map(([name, hash]) => `  ${name}: "${hash}",\n`);
const header = "/** ZK1: `derivationOf` each circuit and its key. pin_keys.ts writes it when it derives the keys. */";
writeFileSync(new URL("./pinned_derivations.ts", import.meta.url), `${header}\n\nexport const DERIVATIONS = {\n${lines.join("")}};\n`);

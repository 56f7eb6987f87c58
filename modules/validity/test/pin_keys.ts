/** Rewrites the verification keys and stored proofs of the validity module, after a deliberate change of its circuit. Such a change needs
 *  a new version of the module (ZK1). It takes no arguments, and about a minute. */

import { Buffer } from "node:buffer";
import { writeFileSync } from "node:fs";
import { exampleOf } from "../../../crypto/validity/example.ts";
import { SHAPE_NAMES } from "../../../types/validity/shapes.ts";
import { startProver } from "../node/kimchi/prover.ts";
import { derivationOf } from "./derivation.ts";

const textOf = (bytes: Uint8Array): string =>
  `\`\n${Buffer.from(bytes)
    .toString("base64")
    .replace(/.{136}/g, "$&\n")}\``;

const derivations: string[] = [];
for (const shape of SHAPE_NAMES) {
  const prover = startProver(shape);
  const [key, proof] = [await prover.key, await prover.prove(exampleOf(shape))];
  await prover.stop();
  const header = `/** ZK1: the ${shape} shape's verification key and a proof of its example, in base64. modules/validity/test/pin_keys.ts writes it. */`;
  const text = `${header}\n\nexport const KEY: string = ${textOf(key)};\n\nexport const PROOF: string = ${textOf(proof)};\n`;
  writeFileSync(new URL(`../node/kimchi/pinned_${shape}.ts`, import.meta.url), text);
  derivations.push(`  ${shape}: "${derivationOf(shape, key)}",\n`);
}
const header = "/** ZK1: `derivationOf` each shape and its key. pin_keys.ts writes it when it derives the keys. */";
writeFileSync(
  new URL("./pinned_derivations.ts", import.meta.url),
  `${header}\n\nexport const DERIVATIONS = {\n${derivations.join("")}};\n`,
);

/** Rewrites the verification keys and stored proofs of the latest version of validity, after a deliberate change of its circuit. Once
 *  that version is released, such a change needs the next one (ZK1). It takes no arguments, and about a minute. */

import { Buffer } from "node:buffer";
import { writeFileSync } from "node:fs";
import { exampleOf } from "../crypto/example.ts";
import { startProver } from "../node/kimchi/prover.ts";
import { SHAPE_NAMES, LATEST_VERSION as version } from "../wire/shapes.ts";
import { derivationOf } from "./derivation.ts";
import { DERIVATIONS } from "./pinned_derivations.ts";

function pin(file: string, what: string, values: Readonly<Record<string, Uint8Array>>): void {
  const textOf = (bytes: Uint8Array): string =>
    Buffer.from(bytes)
      .toString("base64")
      .replace(/.{136}/g, "$&\n");
  const constants = Object.entries(values).map(([name, bytes]) => `\nexport const ${name}: string = \`\n${textOf(bytes)}\`;\n`);
  const header = `/** ZK1: ${what} in version ${version}, in base64. pin_keys.ts writes it. */\n`;
  writeFileSync(new URL(`../node/kimchi/pinned/${file}_${version}.ts`, import.meta.url), header + constants.join(""));
}

const derivations: Record<string, string> = { ...DERIVATIONS };
const proofs: Record<string, Uint8Array> = {};
for (const shape of SHAPE_NAMES) {
  const prover = startProver(shape);
  const key = await prover.key;
  proofs[shape.toUpperCase()] = await prover.prove(exampleOf({ shape, version }));
  await prover.stop();
  pin(shape, `the ${shape} shape's verification key`, { KEY: key });
  derivations[`${shape}${version}`] = derivationOf({ shape, version }, key);
}
pin("proofs", "a proof of each shape's example", proofs);
const lines = Object.entries(derivations).map(([name, hash]) => `  ${name}: "${hash}",\n`);
const header = "/** ZK1: `derivationOf` each circuit and its key. pin_keys.ts writes it when it derives the keys. */";
writeFileSync(new URL("./pinned_derivations.ts", import.meta.url), `${header}\n\nexport const DERIVATIONS = {\n${lines.join("")}};\n`);

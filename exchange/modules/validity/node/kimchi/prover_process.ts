/** The prover's own process. It takes shape and version as its arguments, writes its key as one line, and then answers each line of values with a
 *  line. It ends with its input. Errors of o1js quote secrets, so none is passed on. */

import process from "node:process";
import { createInterface } from "node:readline";
import { toHex } from "../../../../../types/bytes.ts";
import { inputCountOf } from "../../crypto/circuit.ts";
import type { Circuit } from "../../wire/shapes.ts";
import { compile } from "./compile.ts";
import { requireLibrary } from "./library.ts";

const circuit = { shape: process.argv[2], version: Number(process.argv[3]) } as Circuit;
const { key, prove } = await compile(requireLibrary(), circuit);
process.stdout.on("error", () => process.exit());
process.stdout.write(`${toHex(key)}\n`);
for await (const line of createInterface({ input: process.stdin })) {
  const secrets = line.split(" ").map(BigInt);
  const inputs = secrets.splice(0, inputCountOf(circuit));
  process.stdout.write(`${await prove({ inputs, secrets }).then(toHex, () => "")}\n`);
}

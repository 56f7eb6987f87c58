/** NM9: the process of one module's verifier. It ends with its standard input, so it does not outlive the node. */

import process from "node:process";
import { createInterface } from "node:readline";
import { messageOf } from "../../../command/failure.ts";
import { fromHex } from "../../../types/bytes.ts";
import { type ProofVerifierFile, VERDICT_LINES } from "./protocol.ts";

// A terminal sends Ctrl-C to the whole group, and the node must not take that for a crash while it stops.
process.on("SIGINT", () => undefined);

try {
  const file = (await import(process.argv[2] as string)) as ProofVerifierFile;
  const verify = await file.createVerifier();
  for await (const line of createInterface({ input: process.stdin })) {
    process.stdout.write(`\n${VERDICT_LINES[(await verify(fromHex(line))) === true ? 1 : 0]}\n`);
  }
  process.exit(0);
} catch (error) {
  process.stderr.write(`${messageOf(error)}\n`, () => process.exit(1));
}

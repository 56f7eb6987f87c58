/** A rollup's program on this machine. */

import type { Client } from "../../../../client/modules/client.ts";
import { inputError } from "../../../../client/modules/errors.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { verifyEd25519 } from "../../../../crypto/ed25519_sodium.ts";
import type { AccountId, ChainId } from "../../../../types/ids.ts";
import { decodeUtf8 } from "../../../../types/schema/utf8.ts";
import { program } from "../../programs/client/index.ts";
import { type Prepared, prepare } from "../../programs/vm/index.ts";
import { DESCRIBE_METHOD } from "../../programs/wire/arguments.ts";
import type { RollupRecord } from "../api.ts";
import { proveTerms } from "../client/connection.ts";
import { type StepResult, step } from "../replica/step.ts";
import { CALL_FUEL_MAX } from "../wire/terms.ts";

const ZEROS = "0".repeat(64);

/** The rollup's proven record and its code. Throws ClientError. */
export async function loadRollup(client: Client, rollup: number): Promise<{ readonly record: RollupRecord; readonly program: Prepared }> {
  const record = await proveTerms(client, rollup);
  return { record, program: prepared(await codeOf(client, record.code)) };
}

/** Checked against the hash. Throws ClientError. */
export async function codeOf(client: Client, hash: string): Promise<Uint8Array> {
  const code = await client.use(program).program.code(hash);
  if (code === undefined) throw inputError(`The node has no code with the hash ${hash}.`);
  return code;
}

/** Throws CommandFailure "usage". */
export function prepared(code: Uint8Array): Prepared {
  const result = prepare(code);
  if (!result.ok) throw usageFailure(`the chain does not accept this WebAssembly: ${result.reason}`);
  return result.program;
}

/** Runs a method on the state of a rollup that has just begun. */
export function runFirst(code: Prepared, call: { readonly method: string; readonly input: Uint8Array; readonly fuel: number }): StepResult {
  const machine = { chainId: ZEROS as ChainId, rollup: 0, program: code, verifyEd25519 };
  return step(machine, undefined, { ...call, sender: ZEROS as AccountId, asset: 0, amount: 0n }, Date.now());
}

/** The output of the program's `describe`, or nothing. */
export const methodsOf = (code: Prepared): string =>
  decodeUtf8(runFirst(code, { method: DESCRIBE_METHOD, input: new Uint8Array(), fuel: CALL_FUEL_MAX }).output) ?? "";

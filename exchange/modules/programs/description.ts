/** VM23: reads the description of a code's methods, which needs no ledger. */

import { decodeUtf8 } from "../../../types/schema/utf8.ts";
import { type Host, type Prepared, run, trap, VM_LIMITS } from "./vm/index.ts";
import { DESCRIBE_METHOD } from "./wire/arguments.ts";

const refuse = (): never => trap("a description has no state");
const NO_STATE: Host = {
  get: refuse,
  put: refuse,
  delete: refuse,
  balance: refuse,
  transfer: refuse,
  emit: refuse,
  query: refuse,
  operate: refuse,
  setTimer: refuse,
  verifyEd25519: refuse,
};

/** Empty if the code has no such method, or if that fails. */
export function descriptionOf(program: Prepared): string {
  const nobody = new Uint8Array(32);
  const context = { input: new Uint8Array(0), caller: nobody, self: nobody, payment: { asset: 0, amount: 0n }, nowMs: 0, host: NO_STATE };
  const outcome = run({ program, method: DESCRIBE_METHOD, fuel: VM_LIMITS.fuel, ...context });
  return (outcome.ok && decodeUtf8(outcome.output)) || "";
}

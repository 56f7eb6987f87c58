/** A program with storage slots and money in maps, for tests of the VM and the examples without a ledger. */

import { verifyEd25519 } from "../../../../crypto/ed25519_sodium.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import { mustPrepare } from "../sim/hostile.ts";
import { run, trap } from "../vm/index.ts";

export const accountOf = (byte: number): string => toHex(new Uint8Array(32).fill(byte));

/** Takes text, bytes or a prepared program. `state` is rolled back when a call fails. `overrides` replace methods of the host. */
export function openProgram(code, overrides = {}) {
  const program = code.methods === undefined ? mustPrepare(code) : code;
  const fixture = { program, nowMs: 1_000, state: { cells: new Map(), held: new Map(), paid: [], events: [], timer: undefined }, call };
  const heldOf = (asset) => fixture.state.held.get(asset) ?? 0n;
  const host = {
    verifyEd25519,
    get: (key) => fixture.state.cells.get(toHex(key)),
    put: (key, value) => fixture.state.cells.set(toHex(key), value),
    delete: (key) => fixture.state.cells.delete(toHex(key)),
    balance: heldOf,
    transfer(to, asset, amount) {
      if (amount > heldOf(asset)) return 1;
      fixture.state.held.set(asset, heldOf(asset) - amount);
      fixture.state.paid.push({ to: toHex(to), asset, amount });
      return 0;
    },
    emit: (data) => fixture.state.events.push(data),
    query: () => trap("no queries here"),
    operate: () => trap("no operations here"),
    setTimer(atMs, fuel) {
      fixture.state.timer = fuel === 0 ? undefined : atMs;
      return 0;
    },
    ...overrides,
  };
  function call(method, { input = new Uint8Array(0), fuel = 10_000_000, from = accountOf(1), asset = 0, amount = 0n } = {}) {
    const before = structuredClone(fixture.state);
    fixture.state.held.set(asset, heldOf(asset) + amount);
    const context = { caller: fromHex(from), self: fromHex(accountOf(9)), payment: { asset, amount }, nowMs: fixture.nowMs, host };
    const outcome = run({ program, method, input, fuel, ...context });
    if (!outcome.ok) fixture.state = before;
    return outcome;
  }
  return fixture;
}

/** How fast Δ may grow. A turn is checked when the next one begins. */

import t from "tap";
import { createDeltaStepsChecker } from "../../../chaos/checks/delta_steps.ts";
import { entered, firstViolation, fixtureOf, type Untimed } from "./history.ts";

const at = (view: number, deltaMs: number, more: object = {}) => ({ ...entered(0, view), deltaMs, ...more }) as Untimed;

function checked(events: readonly Untimed[], byzantineValidators: readonly number[] = []): string | undefined {
  const checker = createDeltaStepsChecker(fixtureOf({ byzantineValidators }).cluster);
  return firstViolation(checker, [at(1, 50, { by: "start" }), ...events, at(9, 50)])?.detail;
}

t.test("R5: createDeltaStepsChecker: ninefold for each view that is entered, and no more", async (t) => {
  t.equal(checked([at(2, 450), at(3, 4_050)]), undefined);
  t.match(checked([at(2, 451)]), /Validator 0 has raised Δ from 50 ms to 451 ms on entering view 2/);
  const inOneTurn = (deltaMs: number) => [at(2, deltaMs, { atUs: 2_000 }), at(3, deltaMs, { atUs: 2_000 })];
  t.equal(checked(inOneTurn(4_050)), undefined);
  t.match(checked(inOneTurn(4_051)), /to 4051 ms on entering view 3/);
  t.equal(checked([at(2, 4_050), at(2, 200, { by: "start" })]), undefined, "a turn that a crash may have cut short");
  t.equal(checked([at(2, 451)], [0]), undefined, "a Byzantine validator");
});

/** M2 from the outside: the fault fires, and the closest legal history is silent. */

import t from "tap";
import { createOrderedAgainChecker } from "../../../chaos/checks/ordered_again.ts";
import { firstViolation, fixtureOf, type Untimed } from "./history.ts";

const { cluster } = fixtureOf({ byzantineValidators: [3] });
const HASH = "ab".repeat(32);

const starts = (validator: number): Untimed => ({ type: "started", validator }) as unknown as Untimed;
const finalizes = (validator: number): Untimed =>
  ({ type: "finalized", validator, blocks: [{ header: { height: 5 }, receipts: [{ hash: HASH }] }] }) as unknown as Untimed;
const proposes = (validator: number, hash = HASH, view = 9): Untimed =>
  ({ type: "signedProposal", validator, proposal: { header: { height: 9, view }, transactionHashes: [hash] } }) as unknown as Untimed;

t.test("M2: an honest leader proposes what it knows as final, fires", async (t) => {
  const validate = (...events: readonly Untimed[]) => firstViolation(createOrderedAgainChecker(cluster), events);
  t.match(validate(starts(1), finalizes(1), proposes(1)), { invariant: "validity", validators: [1] });
  t.equal(validate(starts(1), starts(2), finalizes(2), proposes(1)), undefined, "others know it, and it does not yet");
  t.equal(validate(starts(1), finalizes(1), proposes(1, "cd".repeat(32))), undefined);
  t.equal(validate(starts(1), finalizes(1), starts(1), proposes(1)), undefined, "a restart forgets");
  t.equal(validate(starts(1), proposes(1), finalizes(1), proposes(1)), undefined, "it repeats what it had built before");
  t.match(validate(starts(1), proposes(1), finalizes(1), proposes(1, HASH, 13)), { invariant: "validity" }, "but not in a later view");
  t.equal(validate(starts(3), finalizes(3), proposes(3)), undefined, "a Byzantine validator may");
});

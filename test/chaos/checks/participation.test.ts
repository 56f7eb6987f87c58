/** VD5 with a validator that is still catching up when the run ends. */

import t from "tap";
import { createParticipationChecker } from "../../../chaos/checks/participation.ts";
import { fixtureOf, phase, SCENARIO, started, timed } from "./history.ts";

/** Validators 0 to 2 vote and lead 40 blocks. Validator 3 does neither, and has each block `lag` blocks later. */
function runWith(lag: number) {
  const checker = createParticipationChecker(fixtureOf().cluster, SCENARIO, { awaitsSuspended: true });
  const blocksAt = (height: number) => [{ header: { epoch: 0, view: height, height, proposer: height % 3 } }];
  const events = [...[0, 1, 2, 3].map((validator) => started(validator)), phase("heal")];
  for (let height = 1; height <= 40; height++) {
    const vote = { validator: height % 3, ballot: { kind: "vote", epoch: 0, view: height } };
    events.push({ type: "delivered", from: height % 3, to: 3, message: { type: "vote", vote } });
    for (const validator of [0, 1, 2]) events.push({ type: "finalized", validator, blocks: blocksAt(height) });
    if (height > lag) events.push({ type: "finalized", validator: 3, blocks: blocksAt(height - lag) });
  }
  for (const event of timed(events)) checker.observe(event);
  return { violation: checker.finish(0), observed: checker.observed() };
}

t.test("VD5: a validator that follows the chain without a vote violates it, and one that lags leaves it unchecked", async (t) => {
  t.match(runWith(1).violation, { validators: [3], detail: /no vote of it arrived/ });
  t.equal(runWith(20).violation, undefined);
  t.match(runWith(20).observed, { incomplete: /validator 3/, isRequired: true });
});

/** When a report may hold the vote payloads of fast finality. The scenario fast-finality-by-plan runs this with replicas. */

import t from "tap";
import { verifyEd25519 } from "../../../crypto/ed25519_noble.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { isTooEarly, refusalBeforeMembers } from "../../../engine/replica/epochs/before_members.ts";
import { ModuleFixture } from "../../../test/ledger/modules/module_fixture.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../../types/members/members.ts";
import { VOTE_KINDS } from "../../../types/votes/vote.ts";
import { fastFinality } from "../api.ts";

const backends = { bls: { verify: () => true, verifyPossession: () => true }, verifyEd25519 };
const RELEASED_KINDS: readonly string[] = ["vote", "commit", "timeout"];

t.test("FF15: voters below and above the plan agree on a report of any two kinds, by the header's executed height", async (t) => {
  const [behind, ahead] = [0, 1].map(() => new ModuleFixture({ genesis: { members: DEFAULT_MEMBERS_PARAMETERS }, ledger: { backends } }));
  behind.advanceTo(2);
  ahead.upgrade(plannedModuleOf(fastFinality));
  ahead.advanceTo(5);
  for (const kinds of VOTE_KINDS.flatMap((left) => VOTE_KINDS.map((right) => [left, right]))) {
    const [first, second] = kinds.map((kind) => ({ ballot: { kind } }));
    const report = { evidence: { content: { type: "accusation", evidence: { type: "doubleVote", first, second } } } };
    const isNew = kinds.some((kind) => !RELEASED_KINDS.includes(kind));
    const verdictsOf = ({ ledger }) => [
      ...[2, 3].map((executedHeight) => isTooEarly(ledger, report, { height: 6, executedHeight })),
      refusalBeforeMembers(ledger, report)?.code,
    ];
    t.strictSame(verdictsOf(behind), [isNew, false, isNew ? "fastFinalityOff" : undefined], `${kinds} below`);
    t.strictSame(verdictsOf(ahead), [isNew, false, undefined], `${kinds} above`);
  }
});

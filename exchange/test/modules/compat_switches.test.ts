/** The four switches of earlier releases are frozen: a chain that used one must replay to the same roots for ever. */

import t from "tap";
import { rulesOfChild } from "../../../consensus/proposal_check.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { rules2At } from "../../../engine/replica/epochs/epoch_rules.ts";
import { createLedger } from "../../../ledger/ledger.ts";
import type { Switches } from "../../../ledger/modules/legacy.ts";
import { GENESIS_TIME_MS, testGenesis } from "../../../test/ledger/ledger_fixture.ts";
import { STATES } from "../../../test/support/modules.ts";
import { Epoch, Height, TimestampMs } from "../../../types/ids.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../../types/members/members.ts";
import { PARAMETERS } from "../../modules/markets/test/market_fixture.ts";

const genesis = testGenesis();
const backends = { bls: { verify: () => false, verifyPossession: () => false }, verifyEd25519: () => false };

/** The roots after heights 1 to 3, shortened. */
function rootsWith(switches: Switches): readonly string[] {
  const ledger = createLedger({ genesis, chainId: chainIdOf(genesis), modules: STATES, switches, backends });
  return [1, 2, 3].map((height) => {
    const timeMs = TimestampMs.of(GENESIS_TIME_MS + height);
    return ledger.execute({ height: Height.of(height), timeMs, rules: 2, transactions: [], opened: [] }).stateRoot.slice(0, 16);
  });
}

// The roots below are those of commit 9268fa6b.
t.test("X8: markets.fromHeight gives the released roots, and changes none before its height", async (t) => {
  t.same(rootsWith({ markets: { fromHeight: 2, parameters: PARAMETERS } }), ["42376f1678cb049d", "91d6dd31ec8bffb5", "5ef75ab6fda44c89"]);
  t.equal(rootsWith({})[0], "42376f1678cb049d");
});

t.test("E38: members.fromHeight gives the released roots", async (t) => {
  t.same(rootsWith({ members: { fromHeight: 2, parameters: DEFAULT_MEMBERS_PARAMETERS } }), [
    "42376f1678cb049d",
    "e65bfe4cd2697b19",
    "e1c26a0712464e39",
  ]);
});

t.test("R15: newRulesFromHeight raises rules 1 to rules 2 at its height", async (t) => {
  const rulesAfter = (height: number) => rulesOfChild({ height: Height.of(height), rules: 1 }, Height.of(5));
  t.same([3, 4, 1_000].map(rulesAfter), [1, 2, 2]);
});

t.test("E41: members.epochRules2FromHeight starts epoch rules 2 at its height, and never without the key", async (t) => {
  const state = { set: { epoch: Epoch.ZERO }, selection: undefined, absent: [], retryMs: 0 };
  const startAt = (height: number, epochRules2FromHeight?: number) =>
    rules2At(Height.of(height), { parameters: { epochRules2FromHeight }, state, firstEpoch: Epoch.ZERO, isSealing: false })?.fromHeight;
  t.same([startAt(4, 5), startAt(5, 5), startAt(1_000)], [undefined, 5, undefined]);
});

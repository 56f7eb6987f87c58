/** R15: who may change the rules of the protocol, and when. One core under hand-fed inputs. */

import t from "tap";
import type { RecoveredConsensus } from "../../consensus/interface.ts";
import { rulesOfChild } from "../../consensus/proposal_check.ts";
import { Height, View } from "../../types/ids.ts";
import { FIRST_RULES, LATEST_RULES } from "../../types/protocol_rules.ts";
import { GENESIS_STATE, headerOver, payloadOf } from "../support/consensus_fixture.ts";
import { createDriver, of, quorumOf, signed } from "../support/core_driver.ts";

const COUNT = { count: 4 };
const RAISED = { ...COUNT, change: { rules: LATEST_RULES } };
const fromHeight = (height: number) => ({ config: { newRulesFromHeight: Height.of(height) } });
const begunWithLatest: Partial<RecoveredConsensus> = { finalHead: { ...GENESIS_STATE.finalHead, rules: LATEST_RULES } };

t.test("R15: a block that raises the rules gets our vote from our operator's height on, and not before", async (t) => {
  const first = headerOver(undefined, 1, RAISED);
  t.same(signed(createDriver().propose(first)), [], "nobody said so");
  t.same(signed(createDriver(fromHeight(2)).propose(first)), [], "a height too early");
  t.same(signed(createDriver(fromHeight(1)).propose(first)), ["vote 1"]);
  t.same(signed(createDriver({ recovered: begunWithLatest }).propose(first)), ["vote 1"], "it raises nothing");
});

t.test("R15: rulesOfChild: the operator's height means rules 2, whichever are the latest, and lowers none", async (t) => {
  const rulesAbove = (rules) => rulesOfChild({ height: Height.of(5), rules }, Height.of(1));
  t.same([1, 2, 3].map(rulesAbove), [2, 2, 3]);
});

t.test("R15: what a quorum certified is followed by whoever did not vote for it", async (t) => {
  const driver = createDriver();
  const first = headerOver(undefined, 1, RAISED);
  driver.propose(first);
  t.same(signed(driver.certify(payloadOf("vote", first))), ["commit 1"]);
  const second = headerOver(first, 2, RAISED);
  t.same(signed(driver.propose(second, { justification: { parentCertificate: quorumOf(driver.fixture, first) } })), ["vote 2"]);
});

t.test("R15: a block that takes rules back ends the view", async (t) => {
  const driver = createDriver({ recovered: begunWithLatest, ...fromHeight(1) });
  t.same(signed(driver.propose(headerOver(undefined, 1, COUNT))), ["timeout 1"]);
});

t.test("R15: a leader keeps its parent's rules until its operator's height, then proposes the latest", async (t) => {
  const first = headerOver(undefined, 1, COUNT);
  const rulesOfBuild = (options: Parameters<typeof createDriver>[0]): unknown => {
    const driver = createDriver({ self: 2, ...options });
    driver.step({ type: "work", isAvailable: true });
    const effects = [...driver.propose(first), ...driver.certify(payloadOf("vote", first), [0, 1, 3])];
    return of(effects, "build").map(({ view, rules }) => ({ view, rules }));
  };
  const view = View.of(2);
  t.same(rulesOfBuild({}), [{ view, rules: FIRST_RULES }]);
  t.same(rulesOfBuild(fromHeight(3)), [{ view, rules: FIRST_RULES }]);
  t.same(rulesOfBuild(fromHeight(2)), [{ view, rules: LATEST_RULES }]);
});

/** An upgrade plan names the members: on the ledger alone. The scenarios in simulator/epochs/plan_scenarios.ts run it with replicas. */

import t from "tap";
import { verifyEd25519 } from "../../../crypto/ed25519_noble.ts";
import { declarationHashOf } from "../../../crypto/table_proof.ts";
import { isTooEarly, refusalBeforeMembers } from "../../../engine/replica/epochs/before_members.ts";
import { ALICE, FEE_ASSET } from "../../../test/ledger/ledger_fixture.ts";
import { ModuleFixture, publicKeyOf, validatorsOf } from "../../../test/ledger/modules/module_fixture.ts";
import { Height } from "../../../types/ids.ts";
import { signedMemberRequestCodec } from "../../../types/members/member_request.ts";
import { DEFAULT_MEMBERS_PARAMETERS } from "../../../types/members/members.ts";
import { members } from "../api.ts";
import { commands } from "../commands/index.ts";
import { encodePlanned } from "../state/member_plan.ts";
import { idOf, MemberChain } from "./member_chain.ts";

const RULES_1 = { ...DEFAULT_MEMBERS_PARAMETERS, epochRules2FromHeight: undefined };
const backends = { bls: { verify: () => true, verifyPossession: () => true }, verifyEd25519 };
const fixtureOf = (genesis = {}) => new ModuleFixture({ genesis, ledger: { backends } });
const planned = (changed = {}) => ({
  id: members.id,
  version: members.version,
  declaration: declarationHashOf(members),
  parameters: encodePlanned({ ...RULES_1, ...changed }),
});
const activationOf = (fixture) => fixture.ledger.query("candidates").activation;

t.test("UP10: a plan activates members under epoch rules 2 from the next height, and opens the accounts of their owners", async (t) => {
  const fixture = fixtureOf();
  const owner = { account: publicKeyOf(0), asset: FEE_ASSET };
  t.same([activationOf(fixture), fixture.ledger.query("account", owner).record], [undefined, undefined]);
  t.equal(fixture.upgrade(planned({ bondMin: 7n })), true);
  const parameters = { ...RULES_1, bondMin: 7n, epochRules2FromHeight: 4 };
  t.strictSame(activationOf(fixture), { fromHeight: 4, executedHeightMin: 3, parameters });
  t.ok(fixture.ledger.query("account", owner).record);
});

t.test("UP10: a plan starts epoch rules 2 on a chain with members, and changes nothing else", async (t) => {
  const fixture = fixtureOf({ members: RULES_1 });
  t.equal(fixture.upgrade(planned()), true);
  t.same(activationOf(fixture), {
    fromHeight: 0,
    executedHeightMin: 0,
    parameters: { ...RULES_1, bondMin: undefined, epochRules2FromHeight: 4 },
  });
});

t.test("UP10: a plan that the members cannot take is dropped, and the node can tell why beforehand", async (t) => {
  const rows = [
    [{}, planned({ seatsMax: 3 }), /malformed/],
    [{}, planned({ seatsMax: 65_535 }), /malformed/],
    [{}, planned({ finePercent: 101 }), /malformed/],
    [{}, planned({ answerMs: 0 }), /malformed/],
    [{}, planned({ absentMs: Number.MAX_SAFE_INTEGER }), /malformed/],
    [{}, { ...planned(), parameters: Uint8Array.of(...planned().parameters, 0) }, /malformed/],
    [{ validators: validatorsOf([0, 1, 2, 3], [2, 2, 2, 2]) }, planned(), /weight 1/],
    [{ members: DEFAULT_MEMBERS_PARAMETERS }, planned(), /active already$/],
    [{ members: RULES_1 }, planned({ finePercent: 50 }), /must repeat its parameters/],
  ] as const;
  for (const [genesis, module, reason] of rows) {
    const fixture = fixtureOf(genesis);
    const before = activationOf(fixture);
    t.match(fixture.ledger.modules.findPlacementError(module, fixture.ledger.height + 1), reason);
    t.equal(fixture.upgrade(module), false);
    t.equal(activationOf(fixture), before);
  }
});

t.test("E45: a voter below the plan's height and one above it agree on every block that both can validate", async (t) => {
  const [behind, ahead] = [fixtureOf(), fixtureOf()];
  behind.advanceTo(2);
  ahead.upgrade(planned());
  ahead.advanceTo(5);
  const operation = { type: "leave" } as const;
  const request = { chainId: behind.chainId, sender: ALICE, nonce: 0, expiryHeight: Height.of(99), feeMax: 1n, operation };
  const { transaction } = behind.ledger.parse(signedMemberRequestCodec.encode({ request, signature: new Uint8Array(64) }));
  const resultsOf = (executedHeight) => [behind, ahead].map(({ ledger }) => isTooEarly(ledger, transaction, { height: 6, executedHeight }));
  t.same(resultsOf(2), [true, true], "the block is above the plan, and its executed height is below");
  t.same(resultsOf(3), [false, false]);
  t.same(
    [behind, ahead].map(({ ledger }) => refusalBeforeMembers(ledger, transaction)?.code),
    ["membersOff", undefined],
  );
});

t.test("UP3: after a restore, the signers of a plan are the validators of the next block", async (t) => {
  const chain = new MemberChain();
  chain.block([], { seated: [2, 3, 4, 5] });
  const twin = chain.twin();
  t.ok(twin.restore(chain.ledger.snapshot()));
  t.ok(twin.query("candidates").restore(chain.ledger.query("candidates").encode(), chain.present.set));
  t.same(
    twin.modules.upgrades.signers.map(({ publicKey }) => publicKey),
    [2, 3, 4, 5].map(idOf),
  );
});

t.test("UP10: a plan file gives the parameters as a genesis does, without the height of epoch rules 2", async (t) => {
  const { epochRules2FromHeight: _, ...json } = DEFAULT_MEMBERS_PARAMETERS;
  t.same(commands.planParameters({ ...json, bondMin: "7" }), planned({ bondMin: 7n }).parameters);
  t.match(commands.planParameters(DEFAULT_MEMBERS_PARAMETERS), [{ path: ["epochRules2FromHeight"], message: /leave it out/ }]);
  t.match(commands.planParameters({ ...json, seatsMax: 3 }), [{ path: ["seatsMax"] }]);
});

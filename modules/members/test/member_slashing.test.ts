/** E21 to E23 in blocks that a faulty leader may have filled: nothing here has passed admission. */

import t from "tap";
import { areMessagesFew } from "../../../engine/replica/blocks/bodies.ts";
import { reports } from "../../../test/conformance/epoch_samples.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import { ValidatorIndex } from "../../../types/ids.ts";
import { FEE_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { FIGURES, idOf, MemberChain } from "./member_chain.ts";

const convicted = (chain: MemberChain) => [1, 2, 3, 4, 5, 6].filter((each) => (chain.member(each)?.convictedMs ?? 0) > 0);

for (const type of ["doubleVote", "doubleProposal"] as const) {
  t.test(`E21, E22: ${type}: fines bond and what is unbonding, once for a key, also after a snapshot`, async (t) => {
    const chain = new MemberChain({ bondMin: 1_000n });
    chain.ask(2, { type: "bond", amount: 2_000n });
    chain.ask(2, { type: "unbond", amount: 1_000n });
    const types = [type, "doubleVote", "doubleProposal"] as const;
    t.same(
      types.map((each) => chain.report(1, chain.treason(2, each))),
      ["ok", "reportVoid", "reportVoid"],
    );
    t.match(chain.member(2), { bond: 1_900n, unbonding: 950n, weight: 1 });
    t.equal(chain.ledger.query("feeBalance", FEE_ACCOUNT), 150n);
    t.same(convicted(chain), [2]);
    const twin = chain.twin();
    t.ok(
      twin.restore(chain.ledger.snapshot()) && twin.query("candidates").restore(chain.ledger.query("candidates").encode() as Uint8Array),
    );
    t.match(twin.query("candidates").convictions, [{ member: idOf(2), epoch: 0, height: 4, fine: 150n }]);
    t.same(twin.query("candidates").encode(), chain.ledger.query("candidates").encode());
  });
}

t.test("E21: no pair of what honest validators sign convicts, under any set or name", async (t) => {
  const chain = new MemberChain();
  const votes = [chain.vote(2, { block: 1 }), chain.vote(2, { block: 2, view: 8 }), chain.vote(3, { block: 3 })];
  const sets = [chain.present.set];
  chain.block([], { seated: [1, 2, 4, 5] });
  votes.push(chain.vote(2, { block: 4 }), chain.vote(4, { block: 5 }));
  sets.push(chain.present.set);
  const pairs = votes.flatMap((first) =>
    votes.flatMap((second) => {
      const renamed = { ...second, validator: first.validator, ballot: { ...first.ballot, blockHash: second.ballot.blockHash } };
      const nobody = { validator: ValidatorIndex.of(99) };
      return [
        { first, second },
        { first, second: renamed },
        { first: renamed, second: first },
        { first: { ...first, ...nobody }, second: { ...renamed, ...nobody } },
      ];
    }),
  );
  const codes = sets.flatMap((set) =>
    pairs.map((pair) => chain.report(1, { type: "accusation", set, evidence: { type: "doubleVote", ...pair } })),
  );
  t.same([...new Set(codes)], ["reportVoid"]);
  t.same(convicted(chain), []);
});

t.test(
  "E21: evidence counts for sets that the chain has had, from its first block with members until evidenceMs after their epoch",
  async (t) => {
    const chain = new MemberChain();
    const [first, second, real] = [chain.treason(2), chain.treason(3), chain.present];
    chain.present = chain.setOf([5, 4, 3, 2]);
    const invented = chain.treason(4);
    chain.present = real;
    chain.block([], { seated: [2, 3, 4, 5], afterMs: 2 * FIGURES.evidenceMs });
    t.equal(chain.report(1, invented), "reportVoid");
    t.equal(chain.report(1, first, { afterMs: FIGURES.evidenceMs - 2 }), "ok");
    t.equal(chain.report(1, second), "reportVoid");
    t.same(convicted(chain), [2]);
    const switched = new MemberChain({ firstView: 8 });
    t.equal(switched.report(1, switched.treason(2)), "reportVoid");
  },
);

t.test("E21: evidence counts for 4,096 epochs, if those pass sooner than evidenceMs", async (t) => {
  const chain = new MemberChain();
  const [first, second] = [chain.treason(2), chain.treason(3)];
  const seated = [1, 2, 3, 4, 5];
  chain.block([], { seated });
  // Copies of one set stand for the epochs in between, which would take many seconds to execute.
  const table = chain.ledger.query("candidates");
  const [own, present] = table.sets;
  table.sets = [own, ...new Array(4_094).fill({ ...own, hash: idOf(9) }), present];
  t.equal(chain.report(1, first), "ok");
  chain.block([], { seated });
  t.equal(chain.report(1, second), "reportVoid");
});

t.test("E22: neither other keys nor another member for the same keys escape; an heir of the name is not punished", async (t) => {
  const chain = new MemberChain();
  const [ofSecond, ofThird] = [chain.treason(2), chain.treason(3)];
  chain.askWithKey("rotate", { owner: 2, key: 12 });
  chain.askWithKey("register", { owner: 6, key: 2 });
  chain.ask(3, { type: "leave" }, { seated: [1, 2, 4, 5, 6] });
  chain.askWithKey("rotate", { owner: 6, key: 16 });
  chain.askWithKey("register", { owner: 3, key: 13 });
  t.same([chain.report(1, ofSecond), chain.report(1, ofThird)], ["ok", "ok"]);
  t.same(convicted(chain), [2, 6]);
});

t.test("E22: the way back: after jailMs, with other keys, and without new admission votes unless it was expelled", async (t) => {
  const chain = new MemberChain();
  chain.report(1, chain.treason(2), { seated: [1, 3, 4, 5] });
  t.equal(chain.askWithKey("register", { owner: 2, key: 12 }), "memberJailed");
  t.equal(chain.askWithKey("rotate", { owner: 2, key: 12 }, { afterMs: FIGURES.jailMs - 2 }), "memberJailed");
  t.equal(chain.askWithKey("rotate", { owner: 2, key: 2 }), "keyInUse");
  t.equal(chain.askWithKey("rotate", { owner: 2, key: 12 }), "ok");
  t.equal(chain.askWithKey("register", { owner: 6, key: 2 }), "keyInUse");
  const admitted = [1, 3, 4].map((each) => {
    chain.ask(each, { type: "approve", member: idOf(2), isExpulsion: true });
    return chain.member(2)?.isAdmitted;
  });
  t.same(admitted, [true, true, false]);
  chain.block([], { seated: [1, 3, 4, 5, 2] });
  t.same(convicted(chain), []);
});

t.test("E14: from revision 5 on, an expelled validator neither votes nor counts while it waits for a successor", async (t) => {
  for (const revision of [4, 5]) {
    const chain = new MemberChain({ revision });
    const expel = (voter: number, member: number) => chain.ask(voter, { type: "approve", member: idOf(member), isExpulsion: true });
    for (const voter of [1, 2, 3, 4]) expel(voter, 5);
    t.equal(expel(5, 1), revision < 5 ? "ok" : "notSeated");
    for (const voter of [1, 2, 3]) expel(voter, 4);
    t.equal(chain.member(4)?.isAdmitted, revision < 5);
  }
});

t.test("E14: a member that its bond has made active does not count as expelled", async (t) => {
  const chain = new MemberChain({ bondMin: 1_000n });
  chain.askWithKey("register", { owner: 6, key: 6 });
  chain.block([], { seated: [1, 2, 3, 4, 5, 6] });
  t.equal(chain.member(6)?.isAdmitted, true);
});

t.test("E14: leaving and taking it back does not wipe the admission votes against a member", async (t) => {
  const chain = new MemberChain();
  chain.ask(1, { type: "approve", member: idOf(2), isExpulsion: true });
  chain.ask(2, { type: "leave" });
  t.equal(chain.askWithKey("register", { owner: 2, key: 2 }), "ok");
  t.equal(chain.member(2)?.expelling.length, 1);
});

t.test("E23: absent after 8 lost turns and absenceHeights, never by time; back by its own key after absentMs, once", async (t) => {
  const chain = new MemberChain();
  const absent = () => [1, 2, 3, 4, 5].filter((each) => chain.member(each)?.absentMs !== 0);
  // Views 2 to 40: the second seat loses 7 turns, all others 8.
  chain.block([], { lostViews: 39 });
  for (let count = 1; count < FIGURES.absenceHeights; count++) chain.block([], { proposer: 3 + (count % 2), afterMs: 86_400_000 });
  t.same(absent(), []);
  chain.block([]);
  t.same(absent(), [3]);
  const back = { type: "back", absentMs: chain.member(3)?.absentMs ?? 0 } as const;
  chain.block([], { seated: [1, 2, 4, 5] });
  t.equal(chain.report(3, back, { afterMs: FIGURES.absentMs - 2 }), "reportVoid");
  t.same([chain.report(1, back), chain.report(3, { ...back, absentMs: 1 })], ["reportVoid", "reportVoid"]);
  t.same([chain.report(3, back), chain.report(3, back)], ["ok", "reportVoid"]);
  t.match(chain.member(3), { absentMs: 0, lostTurns: 0, isAdmitted: true });
});

t.test("E23: from revision 2 on, an active member reports back at once, by the key that it has in the set", async (t) => {
  for (const [revision, result] of [
    [1, "reportVoid"],
    [2, "ok"],
  ] as const) {
    const chain = new MemberChain({ revision });
    chain.block([], { lostViews: 39 });
    for (let count = 0; count < FIGURES.absenceHeights; count++) chain.block([]);
    const back = { type: "back", absentMs: chain.member(3)?.absentMs ?? 0 } as const;
    t.equal(chain.askWithKey("rotate", { owner: 3, key: 9 }), "ok");
    t.same([chain.report(9, back), chain.report(3, { ...back, absentMs: 1 })], ["reportVoid", "reportVoid"]);
    t.same([chain.report(3, back), chain.report(3, back)], [result, "reportVoid"]);
  }
});

t.test("E21: areMessagesFew: a block holds at most four reports", async (t) => {
  const blockOf = (count: number) => new Array<ParsedTransaction>(count).fill({ evidence: reports[0] } as ParsedTransaction);
  t.same([4, 5].map(blockOf).map(areMessagesFew), [true, false]);
});

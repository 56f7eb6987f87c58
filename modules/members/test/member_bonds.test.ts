/** E14 where seats go by bonds: where the money is, and when it comes back. */

import t from "tap";
import { Height, TimestampMs } from "../../../types/ids.ts";
import { memberTableCodec } from "../../../types/members/member_table.ts";
import { REVISIONS } from "../../../types/revisions.ts";
import { MEMBER_BOND_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { FIGURES, FUNDS, idOf, MemberChain } from "./member_chain.ts";

const bondMin = 1_000n;
const bond = (amount: bigint) => ({ type: "bond", amount }) as const;
const unbond = (amount: bigint) => ({ type: "unbond", amount }) as const;

t.test("E14, E20: the first members bond the least amount where they have it; weights end at 16, with sealing at 1", async (t) => {
  const [open, sealed] = [new MemberChain({ bondMin }), new MemberChain({ bondMin, sealingSuite: 1 })];
  t.same(
    [MEMBER_BOND_ACCOUNT, idOf(1)].map((account) => open.ledger.query("feeBalance", account)),
    [5_000n, FUNDS - bondMin],
  );
  for (const chain of [open, sealed]) chain.block([chain.request(1, bond(1_999n)), chain.request(2, bond(50_000n))]);
  t.same(
    [open, sealed].map((chain) => [1, 2, 3].map((each) => chain.member(each)?.weight)),
    [
      [2, 16, 1],
      [1, 1, 1],
    ],
  );
  t.match(new MemberChain({ bondMin: FUNDS + 1n }).member(1), { bond: 0n, weight: 0, isSeated: true });
});

t.test("E14: requests that cannot be granted move nothing", async (t) => {
  const chain = new MemberChain({ bondMin });
  t.equal(chain.ask(6, bond(bondMin)), "memberNotFound");
  chain.askWithKey("register", { owner: 6, key: 6 });
  for (const [owner, operation, code] of [
    [6, bond(999n), "bondTooLow"],
    [1, bond(0n), "amountZero"],
    [1, bond(2n ** 128n - 1n), "insufficientFunds"],
    [1, unbond(0n), "amountZero"],
    [1, unbond(1n), "bondTooLow"],
    [1, unbond(1_001n), "bondTooLow"],
    [1, { type: "approve", member: idOf(6), isExpulsion: false }, "otherAdmission"],
    [MEMBER_BOND_ACCOUNT, { type: "leave" }, "unknownSender"],
  ] as const) {
    t.equal(chain.ask(owner, operation), code);
  }
  t.equal(chain.ledger.query("feeBalance", MEMBER_BOND_ACCOUNT), 5_000n);
});

t.test("E14: what is unbonded is paid evidenceMs after the last seat that rests on it, to the owner of that day", async (t) => {
  const chain = new MemberChain({ bondMin });
  chain.ask(1, unbond(bondMin));
  chain.ask(1, { type: "owner", owner: idOf(6) }, { afterMs: 2 * FIGURES.evidenceMs });
  chain.ask(6, { type: "owner", owner: idOf(6) });
  chain.block([], { seated: [2, 3, 4, 5] });
  chain.block([], { afterMs: FIGURES.evidenceMs - 1 });
  t.equal(chain.ledger.query("feeBalance", idOf(6)), FUNDS);
  chain.block([]);
  t.same(
    [idOf(6), MEMBER_BOND_ACCOUNT].map((account) => chain.ledger.query("feeBalance", account)),
    [FUNDS + bondMin, 4_000n],
  );
});

t.test("E14: another unbond restarts the wait for all that is unbonding", async (t) => {
  const chain = new MemberChain({ bondMin });
  chain.ask(1, bond(2n));
  chain.ask(1, unbond(1n));
  chain.ask(1, unbond(1n), { afterMs: FIGURES.evidenceMs - 10 });
  const balances = [FIGURES.evidenceMs - 1, 1].map((afterMs) => {
    chain.block([], { afterMs });
    return chain.ledger.query("feeBalance", idOf(1));
  });
  t.same(balances, [FUNDS - bondMin - 2n, FUNDS - bondMin]);
});

t.test("E14: a seat in the set that waits holds the bond too; who has left gets all back and is forgotten", async (t) => {
  const chain = new MemberChain({ bondMin });
  chain.askWithKey("register", { owner: 6, key: 6 });
  chain.ask(6, bond(2_000n));
  chain.next = chain.setOf([1, 2, 3, 4, 5, 6]);
  chain.ask(6, unbond(1_000n));
  chain.ask(6, { type: "leave" });
  t.match(chain.member(6), { bond: 1_000n, payableMs: 0 });
  chain.next = undefined;
  for (const afterMs of [1, 1, FIGURES.evidenceMs, 1]) chain.block([], { afterMs });
  t.same([chain.member(6), chain.ledger.query("feeBalance", idOf(6))], [undefined, FUNDS]);
});

t.test("E14: money for an owner without an account waits", async (t) => {
  const chain = new MemberChain({ bondMin, revision: 4 });
  chain.ask(1, unbond(bondMin), { seated: [2, 3, 4, 5] });
  chain.ask(1, { type: "owner", owner: idOf(9) }, { afterMs: FIGURES.evidenceMs });
  t.equal(chain.member(1)?.unbonding, bondMin);
});

const owner = (number: number) => ({ type: "owner", owner: idOf(number) }) as const;
const ownersOf = (chain: MemberChain) => [chain.member(1)?.owner, chain.member(1)?.offeredTo];

t.test("E13: an account owns a member only when it has accepted, and before revision 5 at once", async (t) => {
  for (const revision of REVISIONS) {
    const chain = new MemberChain({ bondMin, revision });
    t.equal(chain.ask(1, owner(9)), "ok");
    t.strictSame(ownersOf(chain), revision < 5 ? [idOf(9), undefined] : [idOf(1), idOf(9)]);
    t.equal(chain.ask(1, owner(6)), revision < 5 ? "memberNotFound" : "ok", "the owner corrects a mistyped account");
  }
  const chain = new MemberChain({ bondMin });
  const steps = [
    [6, owner(6), "memberNotFound", [1]],
    [1, owner(6), "ok", [1, 6]],
    [2, owner(6), "memberExists", [1, 6]],
    [6, unbond(1n), "bondTooLow", [1, 6]],
    [1, owner(1), "ok", [1]],
    [6, owner(6), "memberNotFound", [1]],
    [1, owner(6), "ok", [1, 6]],
    [6, bond(5n), "ok", [6]],
    [1, owner(1), "memberNotFound", [6]],
    [6, owner(1), "ok", [6, 1]],
    [1, owner(1), "ok", [1]],
  ] as const;
  for (const [sender, operation, code, [present, offered]] of steps)
    t.strictSame([chain.ask(sender, operation), ...ownersOf(chain)], [code, idOf(present), offered && idOf(offered)]);
  t.equal(chain.ledger.query("feeBalance", idOf(6)), FUNDS - 5n, "the new owner has paid its own bond");
});

t.test("E13: an offer is under the root and in a snapshot, and a table without one keeps its earlier encoding", async (t) => {
  const chain = new MemberChain({ bondMin });
  const encoded = () => memberTableCodec.encode({ members: chain.ledger.query("candidates").all, sets: [], convictions: [] });
  const before = encoded();
  chain.ask(1, owner(6));
  t.strictSame([before[0], encoded()[0]], [1, 2]);
  t.strictSame(memberTableCodec.decode(encoded()).value.members, chain.ledger.query("candidates").all);
  chain.ask(1, owner(1));
  t.strictSame(encoded(), before);
});

t.test("L22: a simulated request leaves the table of members as it was", async (t) => {
  const chain = new MemberChain({ bondMin });
  const groups = [{ transactions: [chain.request(1, bond(5n))], isAllOrNone: false }];
  const results = chain.ledger.query("dryRun", { height: Height.of(9), timeMs: TimestampMs.of(9), rules: 1, payee: idOf(6), groups });
  t.same([results?.length, chain.member(1)?.bond], [1, bondMin]);
});

/** Work of the kernel and of rent, statements and members that grows with what strangers have put into the state. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { statements } from "../../../exchange/modules/statements/api.ts";
import { idOf, MemberChain } from "../../../modules/members/test/member_chain.ts";
import { gasSlot, MOVEMENT_WORK, STATEMENT_WORK } from "../../../types/fees/work.ts";
import { MEMBER_BLOCK_TRANSACTIONS_MAX } from "../../../types/members/members.ts";
import { ACCOUNT_KEY } from "../../../types/rent/leaf.ts";
import { rent } from "../../../types/rent/rent.ts";
import { buildTransaction } from "../../../types/transactions/transaction.ts";
import { ALICE, BOB, FEE_ASSET, GENESIS_TIME_MS, operation, transfer } from "../ledger_fixture.ts";
import { call } from "../modules/module_fixture.ts";
import { burn, WorkFixture } from "./work_fixture.ts";

const times = (count: number, make) => Array.from({ length: count }, (_, at) => make(at));

t.test("GW9, L8: 1,024 pending transfers expire in a block, and the others in the next", async (t) => {
  for (const [isPriced, left] of [
    [false, 0n],
    [true, 76n],
  ]) {
    const fixture = new WorkFixture({ isPriced });
    const pending = () => fixture.ledger.query("account", { account: ALICE, asset: FEE_ASSET }).record.debitsPending;
    const pends = times(100, () => operation("pend", { asset: FEE_ASSET, account: BOB, amount: 1n, reference: 5_000 }));
    fixture.execute(times(11, () => fixture.transaction(pends)));
    t.equal(pending(), 1_100n);
    fixture.execute([], { timeMs: GENESIS_TIME_MS + 60_000 });
    t.equal(pending(), left);
    fixture.execute([], { timeMs: GENESIS_TIME_MS + 60_001 });
    t.equal(pending(), 0n);
  }
});

t.test("GW4, GW10: the recorded movements of fees take from the block's work", async (t) => {
  for (const [isWatched, result] of [
    [false, "ok"],
    [true, "blockFull"],
  ]) {
    const fixture = new WorkFixture({ planned: [plannedModuleOf(statements, { watchDeposit: 0n })] });
    if (isWatched) fixture.resultOf(call(statements, "watch", { asset: FEE_ASSET }));
    // They leave about 1,000 work, and the fees of a watched sender take 40 each.
    const small = times(100, () => fixture.transaction([gasSlot(1)]));
    const large = [60_000, 60_000, 42_830].map((gas) => fixture.transaction([...burn(0), gasSlot(gas)], BOB));
    t.equal(fixture.resultsOf([...small, ...large]).at(-1), result);
  }
});

t.test("GW4, GW13: a watched sender's fee counts for the block as a movement and as a statement", async (t) => {
  const [unwatched, watched] = [false, true].map((isWatched) => {
    const fixture = new WorkFixture({ planned: [plannedModuleOf(statements, { watchDeposit: 0n })] });
    if (isWatched) fixture.resultOf(call(statements, "watch", { asset: FEE_ASSET }));
    function workOf(count: number): number {
      fixture.execute(times(count, () => fixture.transaction([gasSlot(1)])));
      return fixture.work.total;
    }
    return workOf(2) - workOf(1);
  });
  t.equal(watched - unwatched, MOVEMENT_WORK + STATEMENT_WORK);
});

t.test("CS2: an eviction is charged for each listed account and each pinned id, also if it evicts nothing", async (t) => {
  const fixture = new WorkFixture({ planned: [plannedModuleOf(rent, { rentPerDay: 0, dayMs: 86_400_000 })] });
  function workOf(count: number): number {
    fixture.execute([fixture.transaction(call(rent, "evict", { accounts: new Uint8Array(count * ACCOUNT_KEY.bytes) }))]);
    return fixture.work.transactions[0];
  }
  const one = workOf(1);
  t.equal(workOf(101) - one, 800);
  const registration = operation("builderRegister", { account: "7".repeat(64), asset: 0, amount: 1_000n });
  t.same(fixture.resultsOf([fixture.transaction([registration], BOB)]), ["ok"]);
  t.equal(workOf(1) - one, 4, "the builder and its recipient");
});

t.test("E13, GW10: before revision 5, a member's request does not run in a block that has no work left for its gas", async (t) => {
  for (const revision of [1, 4]) {
    const { chain, heavy, request } = fullBlockAt(revision);
    t.same([chain.block([...heavy, request()]), chain.member(1).address], [["ok", "ok", "ok", "blockFull"], ""]);
    t.same(chain.block([request()]), ["ok"]);
  }
});

t.test("E13: from revision 5 on, all requests of a block run, however full it is", async (t) => {
  const { chain, heavy, request } = fullBlockAt(5);
  const requests = Array.from({ length: MEMBER_BLOCK_TRANSACTIONS_MAX }, request);
  t.same(new Set(chain.block([...heavy, ...requests])), new Set(["ok"]));
  t.not(chain.member(1).address, "");
});

function fullBlockAt(revision: number) {
  const chain = new MemberChain({ revision });
  const heavy = [60_000, 60_000, 43_000].map((gas, nonce) => {
    const operations = [transfer(idOf(1), 1n), gasSlot(gas)];
    const payload = { chainId: chain.chainId, sender: idOf(6), nonce, expiryHeight: 100, feeMax: 0n, operations };
    return chain.ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) })).transaction;
  });
  const request = () => chain.request(1, { type: "address", address: "/ip4/127.0.0.1/tcp/1" });
  return { chain, heavy, request };
}

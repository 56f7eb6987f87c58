/** E16: a chain that begins with the state of another one. */

import t from "tap";
import { chainIdOf } from "../../crypto/hashes.ts";
import { marketsOf } from "../../exchange/modules/markets/state/index.ts";
import { CASH, describe, endsOf, MarketFixture, marketGenesis, order } from "../../exchange/modules/markets/test/market_fixture.ts";
import { createLedger } from "../../ledger/ledger.ts";
import { WrongInheritance } from "../../ledger/modules/hooks.ts";
import { FUNDS, idOf, MemberChain } from "../../modules/members/test/member_chain.ts";
import { Height, TimestampMs } from "../../types/ids.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { MEMBER_BOND_ACCOUNT } from "../../types/transactions/transaction.ts";
import { STATES } from "../support/modules.ts";
import { ALICE, BOB, FEE_ASSET } from "./ledger_fixture.ts";

const old = new MarketFixture().open();
old.mustRun({ open: [[ALICE, order(1, "buy", 100, 10), { type: "cancelAfter", subaccount: 0, height: 5 }]] });
const snapshot = old.ledger.snapshot();
const origin = { chainId: old.ledger.chainId, height: snapshot.height, stateRoot: snapshot.root };
const genesis = { ...marketGenesis(), timeMs: TimestampMs.of(old.timeMs), balances: [], origin };
const inherit = (chunks = snapshot.chunks) =>
  createLedger({ genesis, modules: STATES, chainId: chainIdOf(genesis), readInheritance: () => ({ ...snapshot, chunks }) });

t.test("E16: createLedger: an origin, money, nonces and holdings are as they were, and old transactions are void", async (t) => {
  const ledger = inherit();
  const query = { account: ALICE, asset: FEE_ASSET };
  t.equal(ledger.height, 0);
  t.same({ ...ledger.query("accountProof", query), proof: 0 }, { ...old.ledger.query("accountProof", query), proof: 0 });
  t.same(marketsOf(ledger)?.holding({ owner: ALICE, number: 0, asset: CASH }), old.holding(ALICE, CASH));
  const block = { ...old.block({ open: [[BOB, order(1, "sell", 100, 10)]] }), height: Height.of(1) };
  t.same(describe(ledger.execute(block)).codes, [["wrongChain"]]);
  t.ok(inherit().restore(ledger.snapshot()), "its own snapshots are those of any chain");
});

t.test("E16, X26: createLedger: two heights were left to a silent trader, its order ends with the third", async (t) => {
  const ledger = inherit();
  const ends = [1, 2, 3].map((height) => endsOf(describe(ledger.execute({ ...old.block({}), height: Height.of(height) })).events));
  t.same(ends, [[], [], ["1 silence"]]);
});

t.test("E16: createLedger: one bit of the state is another, is refused", async (t) => {
  const changed = snapshot.chunks
    .map(bytesOfChunk)
    .map((chunk, page) => chunk.map((byte, at) => (page === 0 && at === 240 ? byte ^ 1 : byte)));
  t.throws(() => inherit(changed), WrongInheritance);
});

t.test("E16: createLedger: old members had bonds, their owners get all back, by the table that the state names", async (t) => {
  const chain = new MemberChain({ bondMin: 1_000n });
  const outdated = chain.ledger.query("candidates").encode();
  chain.ask(1, { type: "unbond", amount: 1_000n });
  const last = chain.ledger.snapshot();
  const next = { ...chain.genesis, balances: [], origin: { chainId: chain.chainId, height: last.height, stateRoot: last.root } };
  const backends = { bls: { verify: () => false, verifyPossession: () => false }, verifyEd25519: () => false };
  const begin = (members: Uint8Array | undefined) =>
    createLedger({
      genesis: next,
      modules: STATES,
      backends,
      chainId: chainIdOf(next),
      readInheritance: () => ({ ...last, candidates: members }),
    });
  const successor = begin(chain.ledger.query("candidates").encode());
  t.same(
    [MEMBER_BOND_ACCOUNT, idOf(1), idOf(2)].map((account) => successor.query("feeBalance", account)),
    [0n, FUNDS, FUNDS],
  );
  for (const wrong of [outdated, undefined]) t.throws(() => begin(wrong), WrongInheritance);
});

/** The state of the markets: its root by an independent library, restores at any block, what is taken back, the switch of a running chain, events and their history
 *  (X5 to X8, X58, X59). */

import { ByteVectorType, ContainerType, ListCompositeType } from "@chainsafe/ssz";
import t from "tap";
import { sha256 } from "../../../../crypto/hashes.ts";
import { outcomeOf } from "../../../../ledger/tables/merkle_list.ts";
import { ALICE, BOB, CAROL, GENESIS_TIME_MS, transfer } from "../../../../test/ledger/ledger_fixture.ts";
import { createPrng, type Prng } from "../../../../test/support/prng.ts";
import type { BlockEvents, StateSnapshot, TransactionReceipt } from "../../../../types/application.ts";
import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { MarketOperation } from "../../../../types/markets/market_operation.ts";
import { bytesOfChunk } from "../../../../types/sync/chunk.ts";
import { MARKET_DEPTHS } from "../limits.ts";
import { marketsOf } from "../state/index.ts";
import {
  COIN,
  cancel,
  cancelAll,
  DAVE,
  describe,
  fillsOf,
  linked,
  MARKET,
  MarketFixture,
  marketGenesis,
  OPENING,
  order,
  PARAMETERS,
  type Plan,
  quote,
  takes,
  VENUE,
} from "./market_fixture.ts";

const record = new ByteVectorType(128);
const bytes32 = new ByteVectorType(32);
const list = (depth: number) => new ListCompositeType(record, 2 ** depth);
const { assets, markets, subaccounts, holdings, orders, agents } = MARKET_DEPTHS;
const marketsType = new ContainerType({
  assets: list(assets),
  markets: list(markets),
  subaccounts: list(subaccounts),
  holdings: list(holdings),
  orders: list(orders),
  agents: list(agents),
  meta: record,
});
const tables = [28, 28, 28, 16, 16].map(list);

/** X59: root of the whole state from the snapshot's records and the entries of all heights. Each table of this fixture fits one chunk. */
function rootBySsz({ manifest, chunks }: StateSnapshot, entries: readonly Uint8Array[]): string {
  const rows = chunks
    .map(bytesOfChunk)
    .map((chunk) => Array.from({ length: chunk.length / 128 }, (_, index) => chunk.slice(index * 128, index * 128 + 128)));
  const [accounts, senders, pendings, registered, builders] = tables.map((type, index) => type.hashTreeRoot(rows[index] ?? []));
  const names = ["assets", "markets", "subaccounts", "holdings", "orders", "agents"];
  const ofMarkets = Object.fromEntries(names.map((name, index) => [name, rows[tables.length + index] ?? []]));
  const meta = record.hashTreeRoot(manifest.slice(1, 129));
  const marketsRoot = marketsType.hashTreeRoot({ ...ofMarkets, meta: manifest.slice(133, 261) } as never);
  const history = new ListCompositeType(bytes32, 2 ** 40).hashTreeRoot([...entries]);
  const fields = [accounts, senders, pendings, registered, meta, builders, marketsRoot, history];
  const container = new ContainerType(Object.fromEntries(fields.map((_, index) => [`field${index}`, bytes32])));
  return toHex(container.hashTreeRoot(Object.fromEntries(fields.map((field, index) => [`field${index}`, field])) as never));
}

const entryOf = (events: BlockEvents | undefined): Uint8Array =>
  sha256(concatBytes([events?.eventsRoot ?? new Uint8Array(32), events?.receiptsRoot ?? new Uint8Array(32)]));

function receiptsRootBySsz(receipts: readonly TransactionReceipt[]): Uint8Array {
  const type = new ListCompositeType(new ContainerType({ hash: bytes32, outcome: bytes32 }), 2 ** 15);
  return type.hashTreeRoot(
    receipts.map(({ hash, code, operationCodes }) => ({
      hash: fromHex(hash),
      outcome: sha256(Uint8Array.of(code & 255, code >> 8, ...operationCodes)),
    })),
  );
}

t.test("X5 X58 X59: the state root is that of the records and of all heights' events and receipts, by another library", async (t) => {
  const fixture = new MarketFixture({ revision: 0 }).open();
  fixture.mustRun({ open: [[ALICE, quote(90, 20, 110, 20), order(1, "buy", 95, 30)]] });
  fixture.run({ sealed: [[BOB, takes(1, "sell", 90, 45), transfer(ALICE, 0n)]], open: [[CAROL, cancel(7)]] });
  fixture.mustRun({ open: [[ALICE, { type: "subaccountOpen", subaccount: 1 }, { type: "subaccountClose", subaccount: 1 }]] });
  fixture.mustRun({ open: [[ALICE, cancelAll(), { type: "agentServe", owner: BOB, subaccount: 0 }]] });
  const entries = [new Uint8Array(32), ...fixture.results.map(({ events }) => entryOf(events))];
  t.equal(rootBySsz(fixture.ledger.snapshot(), entries), fixture.ledger.root);
  for (const { receipts, events } of fixture.results) t.strictSame(events?.receiptsRoot, receiptsRootBySsz(receipts));
  const events = new ListCompositeType(new ByteVectorType(64), 2 ** 24);
  for (const { events: block } of fixture.results) {
    const bytes = block?.bytes ?? new Uint8Array();
    const each = Array.from({ length: bytes.length / 64 }, (_, index) => bytes.slice(index * 64, index * 64 + 64));
    t.strictSame(block?.eventsRoot, events.hashTreeRoot(each));
  }
});

/** Anything that traders do, mostly at few prices, so that much of it meets. */
function randomPlan(prng: Prng): Plan {
  const traders = [ALICE, BOB, CAROL, DAVE];
  const price = (): number => 90 + prng.below(20);
  const size = (): number => 5 + prng.below(30);
  const side = (): "buy" | "sell" => (prng.below(2) === 0 ? "buy" : "sell");
  const tillMs = (): number => (prng.below(3) === 0 ? GENESIS_TIME_MS + prng.below(2_000) : 0);
  const draw = (): MarketOperation => {
    const bid = price();
    const mode = (["limit", "immediateOrCancel", "fillOrKill", "postOnly"] as const)[prng.below(4)] ?? "limit";
    return (
      [
        quote(bid, size(), bid + 1 + prng.below(5), size(), { layer: prng.below(3), tillMs: tillMs() }),
        order(prng.below(6), side(), price(), size(), { mode, tillMs: tillMs() }),
        order(prng.below(6), side(), price(), size(), { mode }),
        cancel(prng.below(6)),
        cancelAll({ sides: side(), market: MARKET }),
        { type: "cancelAfter", subaccount: 0, height: prng.below(120) },
        { type: prng.below(2) === 0 ? "deposit" : "withdraw", subaccount: 0, asset: COIN + prng.below(2), grains: 1 + prng.below(1_000) },
      ] satisfies readonly MarketOperation[]
    )[prng.below(7)] as MarketOperation;
  };
  const operations = Array.from({ length: 1 + prng.below(5) }, draw);
  const isLinked = (index: number): boolean => index < operations.length - 1 && prng.below(3) === 0;
  return [traders[prng.below(4)] ?? ALICE, ...operations.map((each, index) => (isLinked(index) ? linked(each) : each))];
}

t.test("X6 X7: restored at any block, with other seeds and simulations in between, a ledger gives the same roots and events", async (t) => {
  const seed = 1;
  const prng = createPrng(seed);
  const genesis = marketGenesis();
  const fixture = new MarketFixture({ genesis: { ...genesis, parameters: { ...genesis.parameters, builderBondMin: 1_000n } } }).open();
  let twin = fixture.twin();
  let fills = 0;
  for (let block = 0; block < 80; block++) {
    const plans = (): readonly Plan[] => Array.from({ length: prng.below(6) }, () => randomPlan(prng));
    const next = fixture.block({ sealed: plans(), open: plans() });
    const groups = [{ transactions: next.transactions.slice(next.opened.length), isAllOrNone: prng.below(2) === 0 }];
    const simulation = { height: next.height, timeMs: next.timeMs, rules: next.rules, payee: ALICE, groups };
    if (prng.below(2) === 0) twin.query("dryRun", simulation);
    const result = fixture.ledger.execute(next);
    const again = twin.execute(next);
    if (toHex(result.events?.bytes ?? new Uint8Array()) !== toHex(again.events?.bytes ?? new Uint8Array())) {
      t.fail(`events differ at block ${block} of seed ${seed}`);
      return;
    }
    if (result.stateRoot !== again.stateRoot) {
      t.fail(`roots differ at block ${block} of seed ${seed}`);
      return;
    }
    fills += fillsOf(describe(result).events).length;
    if (prng.below(5) === 0) twin = fixture.twin();
  }
  t.ok(fills > 50, `${fills} fills, seed ${seed}`);
});

t.test(
  "X8: a running chain gets its markets at an agreed height; until then nothing differs, and snapshots fit only their side of it",
  async (t) => {
    const fromHeight = 3;
    const genesis = marketGenesis(null);
    const plain = new MarketFixture({ genesis });
    const fixture = new MarketFixture({ genesis, marketsSwitch: { fromHeight, parameters: PARAMETERS } });
    const open = [[ALICE, transfer(BOB, 5n), order(1, "buy", 100, 10)]] as const;
    for (let height = 1; height < fromHeight; height++) {
      const expected = plain.run({ open });
      const outcome = fixture.run({ open });
      t.strictSame(outcome.codes, [["ok", "unknownKind"]]);
      t.strictSame(outcome.result, expected.result, "the same root, and no events");
    }
    t.equal(marketsOf(fixture.ledger), undefined);
    const early = fixture.ledger.snapshot();
    t.ok(plain.create().restore(early), "an older snapshot is as it ever was");
    const restored = fixture.twin(early);
    const first = fixture.block({ open: [[VENUE, ...OPENING]] });
    t.equal(restored.execute(first).stateRoot, fixture.ledger.execute(first).stateRoot, "a restored ledger switches as well");
    t.equal(fixture.markets.markets().length, 1);
    const late = fixture.ledger.snapshot();
    t.equal(plain.create().restore(late), false, "who does not switch cannot take it");
    const others = { ...PARAMETERS, bandPpm: 5 };
    t.equal(new MarketFixture({ genesis, marketsSwitch: { fromHeight, parameters: others } }).create().restore(late), false);
    t.equal(fixture.twin(late).root, fixture.ledger.root);
  },
);

t.test("X59: outcomes of receipts that succeeded are remembered, and others are not mistaken for them", async (t) => {
  const codes = [0, 0];
  t.strictSame(outcomeOf(0, codes), sha256(Uint8Array.of(0, 0, 0, 0)));
  t.strictSame(outcomeOf(110, codes), sha256(Uint8Array.of(110, 0, 0, 0)));
  t.strictSame(outcomeOf(0, codes), sha256(Uint8Array.of(0, 0, 0, 0)));
});

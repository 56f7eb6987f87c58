/** A ledger with the markets, shards and rekey. After every block the model checks it. With `hasTwin`, a second ledger is restored from a snapshot
 *  before each block, runs its shards only when the hub waits for them, as a slow thread would, and must give the same result. */

import { strict as assert } from "node:assert";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { openAccount, registerAsset, transfer } from "../../../../client/operations.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { createLedger } from "../../../../ledger/ledger.ts";
import { strictAudit } from "../../../../ledger/modules/ledger_audit.ts";
import { accountAt, openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { wasmPairHasher } from "../../../../ledger/tables/pair_hasher_wasm.ts";
import { state as rekey } from "../../../../modules/rekey/state/index.ts";
import { REVISION_STATES } from "../../../../modules/revision/state/index.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import { localErrorsOf } from "../../../../types/modules/result_codes.ts";
import { planOperations, planSigningBytes } from "../../../../types/modules/upgrade_plan.ts";
import { LATEST_RULES } from "../../../../types/protocol_rules.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { buildTransaction } from "../../../../types/transactions/transaction.ts";
import { admitAsset, deposit, openMarket, openSubaccount, placeOrder } from "../../../client/market_operations.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import { MARKET_LIMITS } from "../../markets/limits.ts";
import { marketsOf, marketsWithLimits } from "../../markets/state/index.ts";
import { createShardServer } from "../../markets/state/shards/server.ts";
import { shards } from "../api.ts";
import { createTestOracle, eventsOf } from "../sim/test_oracle.ts";
import { shardsWithLimits } from "../state/index.ts";

export const [ACME, USD, GOLD] = [2, 3, 4];
export const ASSETS = [ACME, USD, GOLD];
export const PEOPLE = ["ann", "bob", "cat"];
const NAMES = ["venue", "planner", "issuer", "agent", ...PEOPLE];
export const account = (name) => accountAt(NAMES.indexOf(name));
export const GRAINS = 10 ** 9;
/** A test jumps over these times in one block, so they are shorter than a halt. */
export const PARAMETERS = { count: 3, planner: account("planner"), noticeMs: 10_000, gapMs: 20_000 };
const VALIDATOR_SEED = sha256(asciiBytes("sealstone test chain: validator"));

export const send = (from, to, asset, grains, more = {}) =>
  slotsOf(shards, "transfer", { subaccount: 0, toSubaccount: more.subaccount ?? 0, from, to, asset, grains, ...more })[0];
export const move = (market, to) => slotsOf(shards, "move", { market, to })[0];
export const sell = (market, id, more = {}) => placeOrder({ market, id, side: "sell", price: 100, size: 10, ...more });
export const buy = (market, id, more = {}) => sell(market, id, { side: "buy", ...more });

/** Handles a request only when the hub waits for a reply, and gets bytes that begin at an odd address. */
export function lazyThreads() {
  const threads = { openCount: 0 };
  threads.open = () => {
    const server = createShardServer({ hasher: wasmPairHasher, indexSeed: new Uint8Array(32).fill(threads.openCount++) });
    const requests = [];
    const shifted = (bytes) => {
      const copy = new Uint8Array(bytes.length + 1).subarray(1);
      copy.set(bytes);
      return copy;
    };
    return {
      post: (request) => void requests.push(shifted(request)),
      take() {
        for (;;) {
          const reply = server(requests.shift());
          if (reply !== undefined) return shifted(reply);
        }
      },
      close: () => void threads.openCount--,
    };
  };
  return threads;
}

/** Markets 1 (ACME) and 2 (GOLD) are quoted in USD. Each of PEOPLE has GRAINS of all three in subaccounts 0 and 1, on the hub. `others` are
 *  active from genesis, and `later` are only known. `parameters: null` leaves shards to a plan. */
export function openFixture({
  limits = {},
  moveOrdersMax = 65_536,
  others = [],
  later = [],
  parameters = {},
  markets = {},
  hasTwin = false,
  revision = LATEST_REVISION,
} = {}) {
  const own = { state: shardsWithLimits({ moveOrdersMax }), parameters: { ...PARAMETERS, ...parameters } };
  const first = { state: marketsWithLimits({ ...MARKET_LIMITS, ...limits }), parameters: markets };
  const chain = openModuleChain([{ state: rekey }, first, ...others, ...(parameters === null ? [] : [own])], { revision });
  const modules = [...new Set([...REVISION_STATES, rekey, ...[first, ...others, ...later, own].map(({ state }) => state)])];
  const open = (more = {}) => createLedger({ genesis: chain.genesis, chainId: chain.ledger.chainId, modules, ...more });
  const ledger = open({ audit: strictAudit });
  const twin = hasTwin ? open({ shardThreads: lazyThreads() }) : undefined;
  const fixture = {
    ledger,
    open,
    genesis: chain.genesis,
    modules,
    timeMs: chain.timeMs,
    testOracle: createTestOracle({ ledger }),
    feeMax: 0n,
  };
  const nonces = new Map();
  fixture.parse = ([name, ...operations]) => {
    nonces.set(name, (nonces.get(name) ?? -1) + 1);
    const envelope = { chainId: ledger.chainId, sender: account(name), nonce: nonces.get(name), expiryHeight: 10 ** 6 };
    const payload = { ...envelope, feeMax: fixture.feeMax, operations: operations.flat() };
    return ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) })).transaction;
  };
  /** Each transaction is a name and operations. Returns the names of their codes. */
  fixture.block = (transactions = [], { afterMs = 1, ...more } = {}) => {
    fixture.timeMs += afterMs;
    const block = {
      height: ledger.height + 1,
      timeMs: fixture.timeMs,
      rules: LATEST_RULES,
      transactions: transactions.map(fixture.parse),
      opened: [],
      ...more,
    };
    if (twin !== undefined && ledger.height > 0) assert.ok(twin.restore(ledger.snapshot()));
    const result = ledger.execute(block);
    if (twin !== undefined) assert.deepEqual(twin.execute(block).stateRoot, result.stateRoot);
    assert.equal(fixture.testOracle?.follow(block, result), undefined);
    Object.assign(fixture, { result, events: decodeMarketEvents(result.events.bytes), moves: eventsOf(result.moduleEvents) });
    const apis = ledger.modules.active.map(({ api }) => api);
    return result.receipts.map(({ operationCodes }, position) => {
      const local = localErrorsOf(transactions[position].slice(1).flat(), operationCodes, apis);
      return operationCodes.map((code, slot) => (code < 128 ? ledger.describeCode(code) : local[slot]?.name));
    });
  };
  Object.assign(fixture, shortcutsOf(fixture));
  furnish(fixture);
  return fixture;
}

function shortcutsOf(fixture) {
  const { ledger } = fixture;
  const must = (...transactions) => assert.deepEqual([...new Set(fixture.block(transactions).flat())], ["ok"]);
  const query = (name, input = {}) => ledger.modules.active.find(({ api }) => api.id === shards.id).query(name, input).output;
  return {
    must,
    query,
    run: (name, ...operations) => fixture.block([[name, ...operations]])[0],
    markets: () => marketsOf(ledger),
    /** Free and reserved. */
    holds(name, shard, asset, number = 0) {
      const found = query("holdingsOf", { owner: account(name), number }).holdings.find(
        (each) => each.shard === shard && each.asset === asset,
      );
      return [found?.free ?? 0, found?.reserved ?? 0];
    },
    ordersOf: (name) => marketsOf(ledger).openOrders({ owner: account(name), number: 0 }),
    /** Announces a move, and executes the block in which it is due, with these transactions. */
    moveNow(market, to, transactions = []) {
      assert.deepEqual(fixture.block([["planner", move(market, to)]], { afterMs: PARAMETERS.gapMs }), [["ok"]]);
      return fixture.block(transactions, { afterMs: PARAMETERS.noticeMs });
    },
    /** Gives each of PEOPLE a tenth of its money in subaccount 0 there. */
    fund: (shard) => must(...PEOPLE.map((name) => [name, ASSETS.map((asset) => send(0, shard, asset, GRAINS / 10))])),
    /** Returns whether the plan was applied. */
    upgrade(...modules) {
      const plan = { name: "test", sequence: ledger.modules.upgrades.nextSequence, height: ledger.height + 2, modules };
      const signature = signEd25519(VALIDATOR_SEED, planSigningBytes(ledger.chainId, plan));
      must(["venue", planOperations({ plan, signatures: [{ publicKey: toHex(ed25519PublicKeyOf(VALIDATOR_SEED)), signature }] })]);
      fixture.block();
      return fixture.result.moduleFailures === undefined;
    },
  };
}

function furnish(fixture) {
  const admissions = ASSETS.map((asset) => admitAsset({ asset, grainDigits: 0, unit: asset === USD ? 1 : 0 }));
  const listings = [ACME, GOLD].map((base, index) => openMarket({ market: index + 1, base, quote: USD, lot: 1, tickValue: 1 }));
  const gifts = PEOPLE.flatMap((name) =>
    ASSETS.flatMap((asset) => [
      openAccount({ account: account(name), asset }),
      transfer({ to: account(name), asset, amount: 3n * BigInt(GRAINS) }),
    ]),
  );
  const openings = [0, 1].flatMap((subaccount) => [
    openSubaccount({ subaccount }),
    ...ASSETS.map((asset) => deposit({ subaccount, asset, grains: GRAINS })),
  ]);
  fixture.feeMax = 1_000n;
  fixture.must(
    ["issuer", ASSETS.map((asset) => registerAsset({ asset, decimals: 0 })), gifts],
    ["venue", admissions, listings],
    ...PEOPLE.map((name) => [name, openings]),
  );
}

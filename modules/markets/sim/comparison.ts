/** Runs the same random blocks through the ledger and its model, with sealed lanes, bundles that are rolled back, dry runs in between,
 *  and restores at any block. Codes, events and roots must be equal, and the invariants must hold. */

import { chainIdOf, hashTransaction } from "../../../crypto/hashes.ts";
import { createLedgerWithLimits, type Ledger } from "../../../ledger/ledger.ts";
import type { SimulatedModule } from "../../../simulator/module_sim.ts";
import { createStream, type Stream } from "../../../simulator/trace/streams.ts";
import { LedgerModel } from "../../../simulator/workload/ledger_model.ts";
import type { ModelReceipt, ModelSealed } from "../../../simulator/workload/ledger_model_records.ts";
import { encodeTransaction } from "../../../simulator/workload/transaction_bytes.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction, TransactionReceipt } from "../../../types/application.ts";
import { bytesEqual, concatBytes } from "../../../types/bytes.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { type AccountId, type ChainId, Height, TimestampMs, type TransactionHash } from "../../../types/ids.ts";
import { decodeMarketEvents, encodeMarketEvent, type MarketEvent } from "../../../types/markets/market_event.ts";
import { decodeMarketOperation } from "../../../types/markets/market_operation.ts";
import type { Side } from "../../../types/markets/markets.ts";
import { encodeContent, type SealedEnvelope } from "../../../types/sealing/envelope.ts";
import type { KeyId } from "../../../types/sealing/sealing.ts";
import { createCodeNames } from "../../../types/transactions/result_codes.ts";
import type { Operation, TransactionPayload } from "../../../types/transactions/transaction.ts";
import { markets } from "../api.ts";
import { marketsOf, marketsWithLimits } from "../state/index.ts";
import { findMarketsError } from "./checks.ts";
import {
  ASSETS,
  beginningOfTrade,
  comparedGenesis,
  FULL_LIMITS,
  ISSUER,
  NARROW_LIMITS,
  PROPOSER,
  TRADERS,
  VENUE,
} from "./compared_chain.ts";
import type { MarketsModel } from "./model.ts";
import type { ModelOrder } from "./model_records.ts";
import { marketsModelOf } from "./module_model.ts";
import { type RandomTraders, randomOperations } from "./random_operations.ts";
import { recordDifference } from "./record_difference.ts";

const describeCode = createCodeNames([markets]);

export interface Comparison {
  readonly blocks: number;
  readonly operations: number;
  readonly fills: number;
  /** The names of the result codes that occurred. */
  readonly codes: ReadonlySet<string>;
  /** The reasons for which orders ended. */
  readonly ends: ReadonlySet<string>;
  /** Describes the first difference, if there is one. */
  readonly difference: string | undefined;
}

/** Runs until this many operations have executed or something differs. Every third seed has narrow limits, and every second has
 *  deposits. */
export function compareMarkets(given: {
  readonly seed: number;
  readonly operations: number;
  readonly modules: readonly SimulatedModule[];
  readonly onProgress?: ((run: Comparison) => void) | undefined;
}): Comparison {
  const run = new ComparedRun(given.seed, given.modules);
  while (run.operations < given.operations && run.difference === undefined) {
    run.step();
    given.onProgress?.(run);
  }
  return run;
}

interface Sealed {
  readonly transaction: ParsedTransaction;
  readonly message: Uint8Array;
  readonly model: ModelSealed;
}

interface Plan {
  readonly afterMs: number;
  readonly lane?: readonly Sealed[];
  readonly groups?: readonly (readonly TransactionPayload[])[];
  readonly payloads: readonly TransactionPayload[];
}

/** The model's root is expensive. An earlier difference stays in the state, so sampling finds it. */
const ROOT_CHANCE = 0.1;
const LATE = Height.of(2 ** 40);
const MONTH_MS = 30 * 86_400_000;
const KEY_ID = "5a".repeat(32) as KeyId;

class ComparedRun {
  readonly #genesis: Genesis;
  readonly #modules: readonly SimulatedModule[];
  readonly #limits: typeof FULL_LIMITS;
  readonly #chainId: ChainId;
  readonly #model: LedgerModel;
  readonly #markets: MarketsModel;
  readonly #stream: Stream;
  readonly #traders: RandomTraders;
  readonly #nonces = new Map<AccountId, number>();
  readonly #beginning = [...beginningOfTrade()];
  #ledger: Ledger;
  blocks = 0;
  operations = 0;
  fills = 0;
  readonly codes = new Set<string>();
  readonly ends = new Set<string>();
  difference: string | undefined;

  constructor(seed: number, modules: readonly SimulatedModule[]) {
    this.#modules = modules;
    this.#genesis = comparedGenesis({ hasDeposits: seed % 2 === 1 });
    this.#chainId = chainIdOf(this.#genesis);
    this.#limits = seed % 3 === 0 ? NARROW_LIMITS : FULL_LIMITS;
    this.#model = new LedgerModel({ genesis: this.#genesis, chainId: this.#chainId, limits: this.#limits, modules });
    this.#markets = marketsModelOf(this.#model);
    this.#stream = createStream(seed, "markets");
    this.#traders = { model: this.#markets, stream: this.#stream, people: TRADERS, assets: ASSETS };
    this.#ledger = this.#createLedger();
  }

  step(): void {
    const stream = this.#stream;
    const beginning = this.#beginning.shift();
    const plan = beginning === undefined ? this.#randomPlan() : { afterMs: 5, payloads: beginning.map((each) => this.#payload(each)) };
    const block = this.#blockOf(plan);
    if (stream.chance(0.1)) this.#simulate(block);
    this.#compare(plan, this.#ledger.execute(block), block);
    if (this.difference !== undefined) this.difference = `block ${block.height}: ${this.difference}`;
    else if (stream.chance(0.05)) this.#restore();
  }

  #randomPlan(): Plan {
    const stream = this.#stream;
    const many = <T>(max: number, make: () => T): T[] => Array.from({ length: stream.below(max + 1) }, make);
    const payload = (): TransactionPayload => this.#payload(this.#randomSending());
    return {
      afterMs: stream.chance(0.002) ? MONTH_MS : stream.between(1, 20),
      lane: many(5, () => this.#sealed(this.#randomSending())),
      groups: stream.chance(0.2) ? [[payload(), ...many(2, payload)], ...many(1, () => [payload()])] : [],
      payloads: many(8, payload),
    };
  }

  #randomSending(): { readonly sender: AccountId; readonly operations: readonly Operation[] } {
    const isTrader = this.#stream.chance(0.94);
    const sender = isTrader ? this.#stream.pick(TRADERS) : this.#stream.pick([VENUE, VENUE, ISSUER]);
    return { sender, operations: randomOperations(this.#traders, sender) };
  }

  #nextNonce(sender: AccountId): number {
    const nonce = this.#nonces.get(sender) ?? 0;
    this.#nonces.set(sender, nonce + 1);
    return nonce;
  }

  #payload({ sender, operations }: { readonly sender: AccountId; readonly operations: readonly Operation[] }): TransactionPayload {
    const nonce = this.#nextNonce(sender);
    return { chainId: this.#chainId, sender, nonce, expiryHeight: LATE, feeMax: 10_000n, operations };
  }

  #sealed({ sender, operations }: { readonly sender: AccountId; readonly operations: readonly Operation[] }): Sealed {
    const fields = { chainId: this.#chainId, sender, nonce: this.#nextNonce(sender), gasLimit: 8, fee: 10, expiryHeight: LATE };
    const sealed: SealedEnvelope = {
      ...{ ...fields, suite: 1, keyId: KEY_ID, sizeClass: 1, sealedHash: "", signature: new Uint8Array(64), sealed: new Uint8Array(0) },
    };
    const hash = `${fields.nonce}`.padStart(64, sender) as TransactionHash;
    const transaction = { hash, bytes: new Uint8Array(0), sender, nonce: fields.nonce, expiryHeight: LATE, operationCount: 8, sealed };
    return { transaction, message: encodeContent({ operations }), model: { envelope: fields, content: operations } };
  }

  #blockOf({ afterMs, lane = [], groups = [], payloads }: Plan): ExecutableBlock {
    const parsed = (payload: TransactionPayload): ParsedTransaction => {
      const bytes = encodeTransaction(payload, () => new Uint8Array(64));
      const { sender, nonce, expiryHeight, operations } = payload;
      return { hash: hashTransaction(bytes), bytes, sender, nonce, expiryHeight, operationCount: operations.length };
    };
    const bundle = groups.map((group) => group.map(parsed));
    return {
      rules: this.#genesis.parameters.rules,
      height: Height.next(this.#ledger.height),
      timeMs: TimestampMs.of(this.#model.timeMs + afterMs),
      transactions: [...lane.map(({ transaction }) => transaction), ...payloads.map(parsed)],
      opened: lane.map(({ message }) => ({ ok: true, message })),
      built: bundle.length === 0 ? undefined : { builder: TRADERS[0] as AccountId, value: 0n, proposer: PROPOSER, failed: false },
      bundle: bundle.length === 0 ? undefined : bundle,
    };
  }

  /** X20, L22: a dry run must leave no trace. */
  #simulate({ height, timeMs, rules, transactions, opened }: ExecutableBlock): void {
    const open = transactions.slice(opened.length);
    const groups = [true, false].map((isAllOrNone) => ({ transactions: open, isAllOrNone }));
    if (open.length > 0) this.#ledger.query("dryRun", { height, timeMs, rules, payee: PROPOSER, groups });
  }

  /** Continues with a new ledger, restored from this one's snapshot. */
  #restore(): void {
    const twin = this.#createLedger(this.#stream.bytes(32));
    if (!twin.restore(this.#ledger.snapshot())) this.difference = `block ${this.#ledger.height}: the snapshot does not restore`;
    this.#ledger = twin;
  }

  #createLedger(indexSeed?: Uint8Array): Ledger {
    const bounded = marketsWithLimits(this.#limits.markets);
    const modules = this.#modules.flatMap(({ state }) => (state?.api === bounded.api ? bounded : (state ?? [])));
    return createLedgerWithLimits({ genesis: this.#genesis, chainId: this.#chainId, modules, indexSeed }, this.#limits);
  }

  #compare({ lane = [], groups = [], payloads }: Plan, result: ExecutionResult, block: ExecutableBlock): void {
    const { height, timeMs, built } = block;
    const sealed = lane.map(({ model }) => model);
    const hashed = (transactions: readonly ParsedTransaction[]): string[] => transactions.map(({ hash }) => hash);
    const [inLane, open] = [block.transactions.slice(0, lane.length), block.transactions.slice(lane.length)];
    const hashes = { lane: hashed(inLane), groups: (block.bundle ?? []).map(hashed), open: hashed(open) };
    const expected = this.#model.execute({ height, timeMs, payloads, sealed, built, bundle: groups, hashes });
    const reported = result.events?.bytes ?? new Uint8Array(0);
    const areEventsEqual = bytesEqual(reported, concatBytes(this.#markets.events.map(encodeMarketEvent)));
    const sent = [...lane.map(({ model }) => model.content as readonly Operation[]), ...payloads.map(({ operations }) => operations)];
    const bundle = result.bundle?.map((group) => (group.isIncluded ? textOf(group.receipts) : "none"));
    const expectedBundle = this.#model.groups.map((receipts) => (receipts === undefined ? "none" : textOf(receipts)));
    this.blocks += 1;
    this.operations += [...sent, ...groups.flat().map(({ operations }) => operations)].reduce((sum, { length }) => sum + length, 0);
    this.fills += this.#markets.events.filter(({ type }) => type === "fill").length;
    for (const { operationCodes } of expected) for (const code of operationCodes) this.codes.add(describeCode(code));
    for (const event of this.#markets.events) if (event.type === "gone") this.ends.add(event.why);
    this.difference =
      firstDifference("receipt", result.receipts.map(codesOf), expected.map(codesOf), sent.map(describeOperations)) ??
      firstDifference("group", bundle ?? [], expectedBundle) ??
      (areEventsEqual
        ? undefined
        : firstDifference("event", (decodeMarketEvents(reported) ?? []).map(shown), this.#markets.events.map(shown))) ??
      findMarketsError(this.#model, this.#markets) ??
      this.#bookDifference() ??
      (this.#stream.chance(ROOT_CHANCE) ? this.#rootDifference(result.stateRoot) : undefined);
  }

  /** Compares the book's price levels, which the root does not cover. */
  #bookDifference(): string | undefined {
    const levelsOf = (own: readonly ModelOrder[], higherFee: number) =>
      [...Map.groupBy(own, ({ price }) => Number(price))]
        .sort(([left], [right]) => higherFee * (left - right))
        .map(([price, orders]) => ({ price, size: orders.reduce((sum, { size }) => sum + Number(size), 0), orders: orders.length }));
    for (const { market } of this.#markets.markets.all()) {
      const own = this.#markets.orders.all().filter((order) => order.market === market);
      const sideOf = (wanted: Side): readonly ModelOrder[] => own.filter(({ side }) => side === wanted);
      const expected = JSON.stringify({ market, bids: levelsOf(sideOf("buy"), -1), asks: levelsOf(sideOf("sell"), 1) });
      const got = JSON.stringify(marketsOf(this.#ledger)?.book({ market, depth: 1_000 }));
      if (got !== expected) return `the book is ${got}; the model has ${expected}`;
    }
    return undefined;
  }

  #rootDifference(stateRoot: string): string | undefined {
    if (stateRoot === this.#model.root()) return undefined;
    return recordDifference(this.#ledger.snapshot(), this.#markets) ?? "the state roots differ, and not by a record of the markets";
  }
}

const codesOf = ({ code, operationCodes }: Pick<TransactionReceipt, "code" | "operationCodes"> | ModelReceipt): string =>
  [code, ...operationCodes].map(describeCode).join(" ");
const textOf = (receipts: readonly ModelReceipt[]): string => receipts.map(codesOf).join(", ");

const describeOperations = (operations: readonly Operation[]): string =>
  operations.map((each) => JSON.stringify(decodeMarketOperation(each) ?? { ...each, amount: each.amount.toString() })).join(", ");

/** Formats an event with its fields in a fixed order. */
const shown = (event: MarketEvent): string => JSON.stringify(event, [...FIELDS]);
const FIELDS = [
  ...["type", "market", "state", "base", "quote", "lot", "tickValue", "side", "price", "size", "taker", "buyer", "seller"],
  ...["subaccount", "id", "fee", "left", "place", "tillMs", "why"],
];

/** `causes` gives the input that produced each position. */
function firstDifference(
  what: string,
  got: readonly string[],
  expected: readonly string[],
  causes: readonly string[] = [],
): string | undefined {
  const at = Array.from({ length: Math.max(got.length, expected.length) }, (_, index) => index).find(
    (index) => got[index] !== expected[index],
  );
  if (at === undefined) return undefined;
  const cause = causes[at] === undefined ? "" : ` for ${causes[at]}`;
  return `${what} ${at} is ${got[at] ?? "missing"}; the model has ${expected[at] ?? "none"}${cause}`;
}

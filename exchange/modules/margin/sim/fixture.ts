/** What tests and benchmarks of margin share: a real ledger with markets, venue, oracles and margin, two perpetuals, and reporters whose
 *  prices a test sets. Transactions have no fees and no signatures. */

import { eventsOf } from "../../../../chaos/modules/reading.ts";
import { pairHasher } from "../../../../chaos/workload/pair_hasher.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { chainIdOf, sha256 } from "../../../../crypto/hashes.ts";
import { plannedMarketsOf } from "../../../../crypto/planned_markets.ts";
import { withRevision } from "../../../../crypto/planned_revision.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { createLedger, type Ledger } from "../../../../ledger/ledger.ts";
import type { ActiveModule, ModuleState, ValuesOf } from "../../../../ledger/modules/interface.ts";
import { strictAudit } from "../../../../ledger/modules/ledger_audit.ts";
import { REVISION_STATES } from "../../../../modules/revision/state/index.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction } from "../../../../types/application.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import { FIRST_RULES_PARAMETERS, type Genesis } from "../../../../types/genesis.ts";
import { type AccountId, Epoch, Height, TimestampMs } from "../../../../types/ids.ts";
import { encodeMarketOperation, type MarketOperation } from "../../../../types/markets/market_operation.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../../types/markets/parameters.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import type { Layout, ModuleApi, Values } from "../../../../types/modules/declaration.ts";
import { encodeLongOperation } from "../../../../types/modules/long_operation.ts";
import { localErrorsOf } from "../../../../types/modules/result_codes.ts";
import { type PlannedModule, planOperations, planSigningBytes, type UpgradePlan } from "../../../../types/modules/upgrade_plan.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { LATEST_RULES } from "../../../../types/protocol_rules.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import { buildTransaction, type Operation } from "../../../../types/transactions/transaction.ts";
import { decodeMarketEvents, type MarketEvent } from "../../../types/markets/market_event.ts";
import { encodeKeys } from "../../../types/venue/announcement.ts";
import { venue } from "../../../types/venue/venue.ts";
import { MARKET_LIMITS, type MarketLimits } from "../../markets/limits.ts";
import { marketsWithLimits } from "../../markets/state/index.ts";
import { oracles } from "../../oracles/api.ts";
import { state as oraclesState } from "../../oracles/state/index.ts";
import { encodePrices, encodeReporters } from "../../oracles/wire/feeds.ts";
import { state as venueState } from "../../venue/state/index.ts";
import { margin } from "../api.ts";
import { MARGIN_LIMITS, type MarginLimits } from "../limits.ts";
import { marginWithLimits } from "../state/index.ts";
import { formatContractList, type ListedContract } from "../wire/contracts.ts";
import type { MarginKind } from "../wire/query_outputs.ts";

export const idOf = (name: string): AccountId => toHex(sha256(asciiBytes(`margin world: ${name}`)));

/** The quote asset has 6 decimals, and a scaled base unit is its smallest unit. */
export const USD = 1;
export const DOLLAR = 1_000_000;
export const COIN = 2;
/** The markets of the two perpetuals and of the spot pair. In all of them a lot is 0.01 and a tick a cent, so a price of 100.00 is 10,000
 *  ticks, and a lot is then worth a dollar. */
export const SPOT = 1;
export const BTC = 2;
export const ETH = 3;
export const START_PRICE = 10_000;
/** A whole hour. */
export const START_MS = 1_699_999_200_000;
/** For the option `chain`. With this heartbeat, a test can skip days in one block without a halt of the chain (X500). */
export const IDLE_CHAIN = { heartbeatMs: 2 ** 32 - 1 };
export const TRADERS = ["alice", "bob", "carol", "dave", "erin"] as const;
export const REPORTERS = ["reporter 1", "reporter 2", "reporter 3", "reporter 4"];

const VALIDATOR_SEED = sha256(asciiBytes("validator"));
export const VALIDATOR_KEY = toHex(ed25519PublicKeyOf(VALIDATOR_SEED));

export interface FixtureOptions {
  readonly limits?: Partial<MarginLimits>;
  readonly marketLimits?: Partial<MarketLimits>;
  /** The latest unless given. */
  readonly revision?: number;
  /** Of margin; the latest unless given. */
  readonly version?: number;
  /** Portfolio margin unless given. Segregated margin needs revision 3. */
  readonly margin?: MarginKind;
  readonly accountDeposit?: bigint;
  /** Of the chain. Transactions then offer what `feePerTransaction` asks. */
  readonly chain?: Partial<Genesis["parameters"]>;
  /** False: margin lists no perpetual. */
  readonly hasContracts?: boolean;
  /** Of both perpetuals. */
  readonly terms?: Partial<ListedContract>;
  /** Of the second perpetual alone. */
  readonly secondTerms?: Partial<ListedContract>;
  /** The symbols of further feeds, which have no contract. */
  readonly moreFeeds?: readonly string[];
  /** X87: of both feeds; 10% unless given. */
  readonly jump?: string;
  /** None unless given. */
  readonly fees?: Partial<Record<"takerPpm" | "makerPpm" | "rebatePpm", number>>;
  /** The venue's parameters. By default one key, which needs no announcement. */
  readonly signers?: Values;
  /** More names with money in the ledger. */
  readonly traders?: readonly string[];
  /** In place of the module's own handlers. */
  readonly state?: ModuleState;
  /** Modules that need margin. Genesis activates those that have `parameters`. */
  readonly later?: readonly { readonly state: ModuleState; readonly parameters?: Values }[];
  /** MK51. A benchmark turns it off. */
  readonly isAudited?: boolean;
  readonly hasher?: Parameters<typeof createLedger>[0]["hasher"];
  readonly backends?: Parameters<typeof createLedger>[0]["backends"];
}

/** A transaction: the name of its sender, and its operations. */
export type Plan = readonly [sender: string, ...operations: readonly (MarketOperation | readonly Operation[])[]];

export interface Outcome {
  /** For each transaction, "ok" or the name of its first error. */
  readonly codes: readonly string[];
  readonly events: readonly ({ readonly name: string } & Values)[];
  readonly marketEvents: readonly MarketEvent[];
  readonly result: ExecutionResult;
}

type Operations = typeof margin.operations;
type Queries = typeof margin.queries;
type Output<K extends keyof Queries> = InferShape<Queries[K]["output"]>;

/** The slots of an operation of any declared module. */
export function slotsOf(api: ModuleApi, name: string, input: Values): readonly Operation[] {
  const layout = api.operations[name] as Layout;
  const payload = new Uint8Array(layout.bytes);
  layout.encode(input, payload, 0);
  return encodeLongOperation({ module: api.id, operation: layout.number, payload });
}

/** An operation of margin, for subaccount 0 unless it names another. */
export const op = <K extends keyof Operations>(name: K, input: Omit<ValuesOf<Operations[K]>, "subaccount"> & { subaccount?: number }) =>
  slotsOf(margin, name, { subaccount: 0, ...input });

type Place = Extract<MarketOperation, { readonly type: "place" }>;
let lastOrderId = 0;

/** A limit order in BTC from subaccount 0, unless `fields` say otherwise. */
export function order(side: Side, size: number, price: number, fields: Partial<Place> = {}): Place {
  return { type: "place", subaccount: 0, market: BTC, side, mode: "limit", price, size, tillMs: 0, id: ++lastOrderId, ...fields };
}

/** A twin, which is a second ledger that executes the same blocks, differs from the first. */
export class TwinError extends Error {}

export class MarginFixture {
  readonly genesis: Genesis;
  readonly ledger: Ledger;
  /** Ledgers that execute every block too, and must reach the same root. */
  readonly twins: Ledger[] = [];
  /** By market, what the reporters send with each `second`. 0: nothing. */
  readonly prices: Record<number, number> = { [BTC]: START_PRICE, [ETH]: START_PRICE };
  timeMs = START_MS;
  /** What each transaction offers. */
  feeMax = 0n;
  readonly #options: FixtureOptions;
  readonly #nonces = new Map<string, number>();

  /** Both contracts are live when it returns. */
  constructor(options: FixtureOptions = {}) {
    this.#options = options;
    this.feeMax = BigInt(options.chain?.feePerTransaction ?? 0);
    this.genesis = withRevision(genesisOf(options), options.revision ?? LATEST_REVISION);
    this.ledger = this.create();
    this.second();
  }

  /** Another ledger of this chain, at its beginning. */
  create(): Ledger {
    const { limits, state = marginWithLimits({ ...MARGIN_LIMITS, ...limits }), hasher = pairHasher, backends, later = [] } = this.#options;
    const markets = marketsWithLimits({ ...MARKET_LIMITS, ...this.#options.marketLimits });
    const modules = [...REVISION_STATES, markets, venueState, oraclesState, state, ...later.map((each) => each.state)];
    const audit = this.#options.isAudited === false ? undefined : strictAudit;
    return createLedger({ genesis: this.genesis, chainId: chainIdOf(this.genesis), modules, backends, hasher, audit });
  }

  /** Adds a twin that starts from a snapshot, as after a restart or state sync. */
  addTwin(): Ledger {
    const twin = this.create();
    if (!twin.restore(this.ledger.snapshot())) throw new TwinError("the twin does not take the snapshot");
    this.twins.push(twin);
    return twin;
  }

  /** The signed bytes of a transaction with the sender's next nonce, which it does not use up. */
  bytesOf([sender, ...operations]: Plan): Uint8Array {
    const nonce = this.#nonces.get(sender) ?? 0;
    const payload = { chainId: this.ledger.chainId, sender: idOf(sender), nonce, expiryHeight: Height.of(2 ** 40), feeMax: this.feeMax };
    return buildTransaction({ payload: { ...payload, operations: operations.flatMap(encoded) }, sign: () => new Uint8Array(64) });
  }

  /** The next block, which the caller has to execute. */
  block(plans: readonly Plan[], afterMs = 1): ExecutableBlock {
    this.timeMs += afterMs;
    const transactions = plans.map((plan): ParsedTransaction => {
      const parsed = this.ledger.parse(this.bytesOf(plan));
      if (!parsed.ok) throw new Error(`a transaction does not parse: ${parsed.refusal.code}`);
      this.#nonces.set(plan[0], (this.#nonces.get(plan[0]) ?? 0) + 1);
      return parsed.transaction;
    });
    return { height: Height.next(this.ledger.height), timeMs: TimestampMs.of(this.timeMs), rules: LATEST_RULES, transactions, opened: [] };
  }

  /** Executes a block. Throws if a twin differs, or if a handler fails while none is expected to. */
  run(plans: readonly Plan[] = [], afterMs = 1): Outcome {
    const block = this.block(plans, afterMs);
    const result = this.ledger.execute(block);
    const [failure] = result.moduleFailures ?? [];
    if (failure !== undefined && this.#options.state === undefined) throw new Error(`${failure.handler} failed: ${failure.message}`);
    for (const twin of this.twins) {
      if (twin.execute(block).stateRoot !== result.stateRoot) throw new TwinError(`a twin has another root at height ${block.height}`);
    }
    const apis = [margin, oracles, venue, ...(this.#options.later ?? []).map(({ state }) => state.api)];
    const codes = result.receipts.map(({ code, operationCodes }, index) => {
      const at = operationCodes.findIndex((each) => each !== 0);
      const slots = (plans[index] as Plan).slice(1).flatMap((each) => encoded(each as Plan[1]));
      return localErrorsOf(slots, [...operationCodes], apis)[at]?.name ?? this.ledger.describeCode(operationCodes[at] ?? code);
    });
    const events = eventsOf(margin, result.moduleEvents);
    return { codes, events, marketEvents: decodeMarketEvents(result.events?.bytes ?? new Uint8Array()) ?? [], result };
  }

  /** One transaction in a block of its own. Returns its code. */
  send(...plan: Plan): string {
    return this.run([plan]).codes[0] as string;
  }

  /** For what has to succeed. */
  must(...plans: readonly Plan[]): Outcome {
    const outcome = this.run(plans);
    const failed = outcome.codes.find((code) => code !== "ok");
    if (failed !== undefined) throw new Error(`the set-up of a test fails: ${failed}`);
    return outcome;
  }

  /** Has the validator's plan accepted, and executes the block of its height. */
  upgrade(...modules: readonly PlannedModule[]): Outcome {
    const { ledger } = this;
    const plan = { name: "upgrade", sequence: ledger.modules.upgrades.nextSequence, height: ledger.height + 2, modules };
    this.must(["venue", signedPlanOf(ledger, plan)]);
    return this.run();
  }

  /** A block with the reports of `prices`, which hold from the next second on. */
  report(changes: Readonly<Record<number, number>> = {}): void {
    Object.assign(this.prices, changes);
    const reports = this.reports();
    if (reports.length > 0) this.must(...reports);
  }

  /** The transactions of `report`. */
  reports(): readonly Plan[] {
    const prices = [BTC, ETH].map((market) => ({ feed: market - SPOT, price: this.prices[market] ?? 0 })).filter(({ price }) => price > 0);
    const report = slotsOf(oracles, "report", { timeMs: this.timeMs + 1, prices: encodePrices(prices) });
    return prices.length === 0 ? [] : REPORTERS.map((reporter): Plan => [reporter, report]);
  }

  /** Reports, and then runs the first block of the next second. */
  second(changes: Readonly<Record<number, number>> = {}, plans: readonly Plan[] = []): Outcome {
    this.report(changes);
    return this.run(plans, 1_000 - (this.timeMs % 1_000));
  }

  /** Opens a subaccount and pays margin in. */
  open(name: string, dollars: number, subaccount = 0): this {
    this.must([name, { type: "subaccountOpen", subaccount }, op("deposit", { subaccount, asset: USD, grains: dollars * DOLLAR })]);
    return this;
  }

  /** The seller makes and the buyer takes, at the mark unless `fields` name a price. Throws unless all of it trades. */
  trade(buyer: string, seller: string, size: number, fields: Partial<Place> = {}): Outcome {
    const price = fields.price ?? this.contract(fields.market).mark;
    const outcome = this.must(
      [seller, order("sell", size, price, { mode: "postOnly", ...fields })],
      [buyer, order("buy", size, price, fields)],
    );
    if (!outcome.marketEvents.some((event) => event.type === "fill" && event.size === size))
      throw new Error("the set-up of a test does not trade");
    return outcome;
  }

  query<K extends keyof Queries>(name: K, input: Values<Queries[K]["input"]>, ledger = this.ledger): Output<K> {
    const result = activeOf(ledger, margin).query(name, input);
    if (!result.ok) throw new Error(`${name} failed: ${result.message}`);
    return result.output as Output<K>;
  }

  get tables(): ActiveModule["tables"] {
    return activeOf(this.ledger, margin).tables;
  }

  health(name: string, subaccount = 0): Output<"health"> {
    return this.query("health", { owner: idOf(name), subaccount });
  }

  sizeOf(name: string, market: number = BTC): number {
    return this.health(name).positions.find((position) => position.market === market)?.size ?? 0;
  }

  contract(market: number = BTC): Output<"contracts">["contracts"][number] {
    return this.query("contracts", {}).contracts.find((contract) => contract.market === market) as Output<"contracts">["contracts"][number];
  }
}

/** The operation that submits a plan, with the validator's signature. */
export function signedPlanOf({ chainId }: Ledger, plan: UpgradePlan): readonly Operation[] {
  const signature = signEd25519(VALIDATOR_SEED, planSigningBytes(chainId, plan));
  return planOperations({ plan, signatures: [{ publicKey: VALIDATOR_KEY, signature }] });
}

/** The entry of a plan that raises margin to its next version, with the parameters that it has. */
export function nextMarginOf(ledger: Ledger): PlannedModule {
  const { api, parameters } = activeOf(ledger, margin);
  return plannedModuleOf(atVersion(margin, api.version + 1), parameters as never);
}

export const activeOf = ({ modules }: Ledger, { id }: ModuleApi): ActiveModule =>
  modules.active.find(({ api }) => api.id === id) as ActiveModule;

const encoded = (operation: Plan[1]): readonly Operation[] => ("type" in operation ? [encodeMarketOperation(operation)] : operation);

function genesisOf(options: FixtureOptions): Genesis {
  const { hasContracts = true, terms, fees, signers, jump = "10%", traders = [], later = [], accountDeposit = 0n, chain } = options;
  const markets = { venue: idOf("venue"), subaccountFee: 1n, ...DEFAULT_MARKET_FIGURES };
  const feeds = hasContracts ? ["BTC/USD", "ETH/USD"] : [];
  const contracts = formatContractList(
    feeds.map((feed, at) => ({ feed, asset: USD, lot: "0.01", tick: "0.01", ...terms, ...(at === 1 && options.secondTerms) })),
  );
  const feedList = ["BTC/USD", "ETH/USD", ...(options.moreFeeds ?? [])].map((symbol) => `${symbol}:2:${jump}`).join();
  const modules = [
    plannedMarketsOf(markets),
    plannedModuleOf(venue, { keys: encodeKeys([markets.venue]), threshold: 1, guardian: idOf("guardian"), delayMs: 0, ...signers }),
    plannedModuleOf(oracles, { reporters: encodeReporters(REPORTERS.map(idOf)), feeds: feedList }),
    plannedModuleOf(atVersion(margin, options.version ?? margin.version), {
      contracts,
      takerPpm: 0,
      makerPpm: 0,
      rebatePpm: 0,
      margin: options.margin ?? "portfolio",
      ...fees,
    }),
    ...later.flatMap(({ state, parameters }) => (parameters === undefined ? [] : [plannedModuleOf(state.api, parameters)])),
  ];
  const keys = { blsPublicKey: new Uint8Array(48), blsPossession: new Uint8Array(96), sealingPublicKey: new Uint8Array(32) };
  const names = ["venue", "guardian", ...REPORTERS, ...TRADERS, ...traders];
  const listed = [USD, COIN].map((asset) => ({ asset, grainDigits: 0, unit: asset === USD ? DOLLAR : 0 }));
  return {
    name: "margin world",
    application: "ledger",
    timeMs: TimestampMs.of(START_MS),
    epoch: Epoch.ZERO,
    parameters: {
      ...FIRST_RULES_PARAMETERS,
      rules: LATEST_RULES,
      deltaMsMin: 100,
      deltaMsMax: 5_000,
      heartbeatMs: 1_000,
      feeAsset: USD,
      feePerTransaction: 0,
      feePerOperation: 0,
      sealingSuite: 0,
      keygenWindowMs: 2_000,
      builderBondMin: 0n,
      accountDeposit,
      ...chain,
    },
    validators: [{ ...keys, ed25519PublicKey: VALIDATOR_KEY, weight: 1 }],
    assets: [USD, COIN].map((asset) => ({ asset, decimals: 6, issuer: idOf("issuer") })),
    balances: names.flatMap((name) => [USD, COIN].map((asset) => ({ account: idOf(name), asset, amount: 10n ** 18n }))),
    markets,
    listings: { assets: listed, markets: [{ base: COIN, quote: USD, lot: 10_000, tickValue: 100 }] },
    plan: { name: "genesis", sequence: 0, height: 0, modules: modules.toSorted((left, right) => left.id - right.id) },
  };
}

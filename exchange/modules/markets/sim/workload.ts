/** Market traffic on a simulated chain. The venue opens the markets, traders deposit, and then all send random operations, sealed or open.
 *  Traders remember only what they sent, and predict no result. */

import { LATE } from "../../../../chaos/modules/clients.ts";
import { isCombined } from "../../../../chaos/modules/declared.ts";
import { startPlanWorkload } from "../../../../chaos/modules/plan_workload.ts";
import type { Scenario } from "../../../../chaos/scenario/manifest.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import {
  type Actor,
  actorOf,
  type Ed25519Keys,
  FEE_ASSET,
  feeOf,
  type ModuleGenesis,
  SECOND_ASSET,
} from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { sealOperations } from "../../../../chaos/workload/sealed_workload.ts";
import { compose } from "../../../../chaos/workload/sending.ts";
import type { Outcome } from "../../../../chaos/workload/simulated_client.ts";
import { plannedMarketsOf } from "../../../../crypto/planned_markets.ts";
import type { AccountId, Height } from "../../../../types/ids.ts";
import { decodeMarketOperation, encodeMarketOperation, type MarketOperation } from "../../../../types/markets/market_operation.ts";
import { changesOf, LATEST_REVISION } from "../../../../types/revisions.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { marketFiguresOf, marketsSectionOf } from "./compared_chain.ts";
import { type MarketsView, randomOperations, type ViewedAgent, type ViewedOrder } from "./random_operations.ts";
import { castStrategies, playInCluster } from "./strategies/in_cluster.ts";
import { UNIT } from "./strategies/strategy.ts";

const TRADERS = 4;
const ASSETS = [FEE_ASSET, SECOND_ASSET] as const;
const BEGINS_AT_US = 2_000;
/** Traders wait while this many transactions have no outcome. */
const OPEN_MAX = 256;
/** An expiry height that no run reaches. */
const VENUE_CHANCE = 0.015;
const SEALED_CHANCE = 0.5;
const GRAINS = 40_000_000;
const ORDERS_REMEMBERED = 64;
/** Expected time from the last final block to the block that includes a new order. */
const AHEAD_MS = 300;

/** Above the numbers of the traders' and other modules' clients. */
const CLIENTS = { operator: 1_000, strategies: 1_001 } as const;
const PLAN_HEIGHTS_AHEAD = 12;

/** Strategies need a quote asset with a large unit, in which the random traders' orders would be too small. */
function beginningOf({ hasStrategies }: { readonly hasStrategies: boolean }): readonly MarketOperation[] {
  const second = hasStrategies ? { base: SECOND_ASSET, quote: FEE_ASSET } : { base: FEE_ASSET, quote: SECOND_ASSET };
  return [
    { type: "assetAdmit", asset: FEE_ASSET, grainDigits: 1, unit: 100 },
    { type: "assetAdmit", asset: SECOND_ASSET, grainDigits: 0, unit: hasStrategies ? UNIT : 100 },
    { type: "marketOpen", market: 1, base: SECOND_ASSET, quote: FEE_ASSET, lot: 3, tickValue: 1 },
    { type: "marketOpen", market: 2, ...second, lot: 1, tickValue: 2 },
  ];
}

const OPENINGS = [0, 1].flatMap((subaccount) => [
  { type: "subaccountOpen", subaccount } as const,
  ...ASSETS.map((asset) => ({ type: "deposit", subaccount, asset, grains: GRAINS }) as const),
]);

/** CM1: the first market is that of lending and hidden pools, whose prices random traders would spoil. Contracts come behind these. */
const COMBINED_LISTINGS = {
  assets: ASSETS.map((asset) => ({ asset, grainDigits: 0, unit: 100 })),
  markets: [
    { base: FEE_ASSET, quote: SECOND_ASSET, lot: 100, tickValue: 1 },
    { base: SECOND_ASSET, quote: FEE_ASSET, lot: 3, tickValue: 1 },
  ],
};

/** The spot markets in which random traders begin. */
export const tradedMarketsOf = (scenario: Scenario): number[] => (isCombined(scenario) ? [2] : [1, 2]);

interface Sending {
  readonly atUs: number;
  readonly expiryHeight?: Height;
  readonly onDone?: (outcome: Outcome) => void;
}

/** Funds the venue and the traders, and gives the chain its markets. */
export function tradersGenesis({ scenario, ed25519 }: Pick<WorkloadContext, "scenario" | "ed25519">): ModuleGenesis | undefined {
  if (scenario.markets === undefined) return undefined;
  const { venue, traders, operators, casts } = participantsOf(scenario, ed25519);
  const spenders = [venue, ...traders, ...operators, ...casts.flatMap(({ actors }) => actors)];
  const sections = marketsSectionOf(venue.account, scenario.markets.version);
  return { spenders, sections: isCombined(scenario) ? { ...sections, listings: COMBINED_LISTINGS } : sections };
}

function participantsOf({ seed, markets }: Scenario, ed25519: Ed25519Keys) {
  const stream = createStream(seed, "traders' keys");
  const actor = (): Actor => actorOf(ed25519, stream.bytes(32));
  const venue = actor();
  const traders = Array.from({ length: TRADERS }, actor);
  const operators = markets?.upgradeAtMs === undefined ? [] : [actor()];
  const venueSetting = { venue, parameters: marketFiguresOf(venue.account), base: FEE_ASSET, quote: SECOND_ASSET, firstMarket: 3 };
  return { venue, traders, operators, casts: castStrategies({ ...venueSetting, count: markets?.strategies ?? 0, stream, actor }) };
}

/** UP11: for a plan whose modules need version 2. */
export const upgradeOf = ({ scenario, ed25519 }: Pick<WorkloadContext, "scenario" | "ed25519">) =>
  scenario.markets?.version === 1 ? plannedMarketsOf(marketFiguresOf(participantsOf(scenario, ed25519).venue.account)) : undefined;

/** Upgrades the markets to version 2 by a plan, while the traders go on (UP11). */
function startUpgrade(context: WorkloadContext, { venue, operator }: { readonly venue: Actor; readonly operator: Actor }) {
  const step = { atMs: context.scenario.markets?.upgradeAtMs ?? 0, heightsAhead: PLAN_HEIGHTS_AHEAD, modules: [], isAwaited: true };
  const plannedOf = () => [plannedMarketsOf(marketFiguresOf(venue.account))];
  return startPlanWorkload(context, { steps: [step], plannedOf, operator, client: CLIENTS.operator });
}

export function startMarketWorkload(context: WorkloadContext): ModuleWorkload | undefined {
  const { scenario, ed25519, workload: load, sealed, endsAtUs } = context;
  const { markets: plan, workload, builders = [], seed } = scenario;
  if (plan === undefined) return undefined;
  const { simulatedClient } = load;
  const { venue, traders, operators, casts } = participantsOf(scenario, ed25519);
  const [upgrade] = operators.map((operator) => startUpgrade(context, { venue, operator }));
  const versionOf = (): number => (plan.version === 1 && upgrade?.outstanding().length !== 0 ? 1 : 2);
  const stream = createStream(seed, "market workload");
  const memory = new Memory(venue.account, { finalHeight: () => simulatedClient.finalHeight, versionOf }, tradedMarketsOf(scenario));
  memory.changes = changesOf(scenario.revision ?? LATEST_REVISION);
  const known = { model: memory, stream, people: traders.map(({ account }) => account), assets: ASSETS };
  const firstClient = workload.clients + builders.length;
  const meanUs = Math.floor(1_000_000 / Math.max(1, plan.perSecond));

  const clientOf = (actor: Actor): number => firstClient + 1 + traders.indexOf(actor);
  const sendOpen = (actor: Actor, operations: readonly Operation[], { atUs, ...changes }: Sending): void =>
    simulatedClient.send({ client: clientOf(actor), ...compose(load, actor, operations, changes), onDone: changes.onDone }, atUs);

  function act(atUs: number): void {
    const actor = stream.chance(VENUE_CHANCE) ? venue : stream.pick(traders);
    const operations = randomOperations(known, actor.account);
    memory.note(actor.account, operations);
    if (sealed?.key === undefined || !stream.chance(SEALED_CHANCE)) return sendOpen(actor, operations, { atUs });
    const terms = { fee: feeOf(load.gasOf(operations)), atUs, validator: simulatedClient.pickValidator(atUs) };
    sealOperations(sealed, operations, { client: clientOf(actor), actor, ...terms });
  }

  function scheduleNext(atUs: number): void {
    if (atUs >= endsAtUs() || plan?.perSecond === 0) return;
    simulatedClient.later(atUs, () => {
      scheduleNext(atUs + stream.between(1, 2 * meanUs));
      if (simulatedClient.openCount < OPEN_MAX) act(atUs);
    });
  }

  const beginning = [...beginningOf({ hasStrategies: casts.length > 0 }), ...casts.flatMap(({ listing }) => listing)];
  sendOpen(venue, beginning.map(encodeMarketOperation), {
    atUs: BEGINS_AT_US,
    expiryHeight: LATE,
    onDone({ atUs }) {
      if (atUs >= endsAtUs()) return;
      for (const trader of traders) sendOpen(trader, OPENINGS.map(encodeMarketOperation), { atUs, expiryHeight: LATE });
      for (const [at, cast] of casts.entries()) playInCluster(context, cast, { atUs, client: CLIENTS.strategies + at, versionOf });
      scheduleNext(atUs + meanUs);
    },
  });
  return {
    ...(upgrade && { outstanding: upgrade.outstanding }),
    observe(event) {
      upgrade?.observe(event);
      if (event.type === "finalized") memory.timeMs = Math.max(memory.timeMs, AHEAD_MS + (event.blocks.at(-1)?.header.timeMs ?? 0));
    },
  };
}

interface SeenChain {
  finalHeight(): number;
  versionOf(): number;
}

/** What traders have sent, whether it succeeded or not. */
class Memory implements MarketsView {
  readonly parameters: { readonly venue: AccountId };
  readonly #chain: SeenChain;
  readonly #markets: number[];
  readonly #agents = new Map<string, ViewedAgent>();
  #orders: readonly ViewedOrder[] = [];
  timeMs = 0;
  changes = changesOf(0);
  readonly markets = { all: () => this.#markets };
  readonly agents = { get: (key: string) => this.#agents.get(key), all: () => [...this.#agents.values()] };
  readonly orders = { all: () => this.#orders };

  constructor(venue: AccountId, chain: SeenChain, markets: number[]) {
    this.#markets = markets;
    this.parameters = { venue };
    this.#chain = chain;
  }

  get height(): number {
    return this.#chain.finalHeight();
  }

  get version(): number {
    return this.#chain.versionOf();
  }

  note(sender: AccountId, operations: readonly Operation[]): void {
    for (const operation of operations) this.#noteOne(sender, operation);
  }

  #noteOne(sender: AccountId, operation: Operation): void {
    const asked = decodeMarketOperation(operation);
    if (asked?.type === "marketOpen" && asked.market === this.#markets.length + 1) this.#markets.push(asked.market);
    if (asked?.type === "place") {
      const { subaccount, market, id, size, mode } = asked;
      const order = { owner: sender, subaccount: `${sender}/${subaccount}`, market, id, size: BigInt(size), mode };
      this.#orders = [...this.#orders, order].slice(-ORDERS_REMEMBERED);
    }
    if (asked?.type === "agentServe") {
      if (/^0+$/.test(asked.owner) || asked.owner === sender) this.#agents.delete(sender);
      else this.#agents.set(sender, { key: sender, owner: asked.owner, number: asked.subaccount, rights: "none" });
    }
    const agent = asked?.type === "agentSet" ? this.#agents.get(asked.key) : undefined;
    if (asked?.type === "agentSet" && agent !== undefined) this.#agents.set(asked.key, { ...agent, rights: asked.rights });
  }
}

/** Trade on the markets of a simulated chain. The venue opens them, traders bring money, and then all of them send random operations, sealed or open. They act
 *  on what they remember of their own doings, and predict nothing. */

import type { Scenario } from "../../../simulator/scenario/manifest.ts";
import type { Fact } from "../../../simulator/trace/facts.ts";
import { createStream } from "../../../simulator/trace/streams.ts";
import { type Actor, FEE_ASSET, feeOf, SECOND_ASSET } from "../../../simulator/workload/genesis.ts";
import { type SealedTraffic, sealOperations } from "../../../simulator/workload/sealed_traffic.ts";
import type { Outcome } from "../../../simulator/workload/simulated_client.ts";
import { compose, type Traffic } from "../../../simulator/workload/traffic.ts";
import { type AccountId, Height } from "../../../types/ids.ts";
import { decodeMarketOperation, encodeMarketOperation } from "../../../types/markets/market_operation.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { type MarketsView, randomOperations, type ViewedAgent, type ViewedOrder } from "./random_operations.ts";

const ASSETS = [FEE_ASSET, SECOND_ASSET] as const;
const BEGINS_AT_US = 2_000;
/** Transactions without an outcome, beyond which traders wait. */
const OPEN_MAX = 256;
/** No run gets there. */
const LATE = Height.of(10_000_000);
const VENUE_CHANCE = 0.015;
const SEALED_CHANCE = 0.5;
const GRAINS = 40_000_000;
const ORDERS_REMEMBERED = 64;
/** From the last final block to the one that an order gets into. */
const AHEAD_MS = 300;

const BEGINNING = [
  { type: "assetAdmit", asset: FEE_ASSET, grainDigits: 1, unit: 100 },
  { type: "assetAdmit", asset: SECOND_ASSET, grainDigits: 0, unit: 100 },
  { type: "marketOpen", market: 1, base: SECOND_ASSET, quote: FEE_ASSET, lot: 3, tickValue: 1 },
  { type: "marketOpen", market: 2, base: FEE_ASSET, quote: SECOND_ASSET, lot: 1, tickValue: 2 },
] as const;

const OPENINGS = [0, 1].flatMap((subaccount) => [
  { type: "subaccountOpen", subaccount } as const,
  ...ASSETS.map((asset) => ({ type: "deposit", subaccount, asset, grains: GRAINS }) as const),
]);

interface Sending {
  readonly atUs: number;
  readonly expiryHeight?: Height;
  readonly onDone?: (outcome: Outcome) => void;
}

/** What tells traders of the facts of a run; undefined: the chain has no markets. */
export function startMarketTraffic(
  { markets: plan, workload, builders = [], seed }: Scenario,
  given: { readonly traffic: Traffic; readonly sealed: SealedTraffic | undefined; readonly endsAtUs: () => number },
): ((fact: Fact) => void) | undefined {
  const { traffic, sealed, endsAtUs } = given;
  const { simulatedClient, cast } = traffic;
  if (plan === undefined || cast.trade === undefined) return undefined;
  const { venue, traders } = cast.trade;
  const stream = createStream(seed, "market workload");
  const memory = new Memory(venue.account, () => simulatedClient.finalHeight);
  const known = { model: memory, stream, people: traders.map(({ account }) => account), assets: ASSETS };
  const firstClient = workload.clients + builders.length;
  const meanUs = Math.floor(1_000_000 / Math.max(1, plan.perSecond));

  const clientOf = (actor: Actor): number => firstClient + 1 + traders.indexOf(actor);
  const sendOpen = (actor: Actor, operations: readonly Operation[], { atUs, ...changes }: Sending): void =>
    simulatedClient.send({ client: clientOf(actor), ...compose(traffic, actor, operations, changes), onDone: changes.onDone }, atUs);

  function act(atUs: number): void {
    const actor = stream.chance(VENUE_CHANCE) ? venue : stream.pick(traders);
    const operations = randomOperations(known, actor.account);
    memory.note(actor.account, operations);
    if (sealed?.key === undefined || !stream.chance(SEALED_CHANCE)) return sendOpen(actor, operations, { atUs });
    const terms = { fee: feeOf(operations.length), atUs, validator: simulatedClient.pickValidator(atUs) };
    sealOperations(sealed, operations, { client: clientOf(actor), actor, ...terms });
  }

  function goOn(atUs: number): void {
    if (atUs >= endsAtUs() || plan?.perSecond === 0) return;
    simulatedClient.later(atUs, () => {
      goOn(atUs + stream.between(1, 2 * meanUs));
      if (simulatedClient.openCount < OPEN_MAX) act(atUs);
    });
  }

  sendOpen(venue, BEGINNING.map(encodeMarketOperation), {
    ...{ atUs: BEGINS_AT_US, expiryHeight: LATE },
    onDone({ atUs }) {
      if (atUs >= endsAtUs()) return;
      for (const trader of traders) sendOpen(trader, OPENINGS.map(encodeMarketOperation), { atUs, expiryHeight: LATE });
      goOn(atUs + meanUs);
    },
  });
  return (fact) => {
    if (fact.type === "finalized") memory.timeMs = Math.max(memory.timeMs, AHEAD_MS + (fact.blocks.at(-1)?.header.timeMs ?? 0));
  };
}

/** What was sent, whether it came to anything or not. */
class Memory implements MarketsView {
  readonly parameters: { readonly venue: AccountId };
  readonly #finalHeight: () => number;
  readonly #markets: number[] = [1, 2];
  readonly #agents = new Map<string, ViewedAgent>();
  #orders: readonly ViewedOrder[] = [];
  timeMs = 0;
  readonly markets = { all: () => this.#markets };
  readonly agents = { get: (key: string) => this.#agents.get(key), all: () => [...this.#agents.values()] };
  readonly orders = { all: () => this.#orders };

  constructor(venue: AccountId, finalHeight: () => number) {
    this.parameters = { venue };
    this.#finalHeight = finalHeight;
  }

  get height(): number {
    return this.#finalHeight();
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

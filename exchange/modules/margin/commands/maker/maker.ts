/** Runs the strategy against a chain: reads, decides and sends, one round at a time. It stores nothing, and outlasts its node (MM5). */

import type { Client } from "../../../../../client/modules/client.ts";
import { ClientError, orThrow } from "../../../../../client/modules/errors.ts";
import { pause } from "../../../../../command/pause.ts";
import { findTradedAsset, formatGrains, type TradedAsset } from "../../../../client/catalog.ts";
import { openSubaccount } from "../../../../client/market_operations.ts";
import { featuresOf } from "../../../../client/markets/features.ts";
import { readMarkets } from "../../../../client/terms.ts";
import { grainOf } from "../../../../types/markets/listing.ts";
import { MarginContext } from "../../client/context.ts";
import { READ } from "../../client/reads.ts";
import type { CapitalAsset } from "./settings.ts";
import {
  type Decision,
  decide,
  isWanted,
  type MakerTerms,
  type MarketState,
  type Observation,
  type Operations,
  withdrawalOf,
} from "./strategy.ts";

export interface MakerOptions {
  readonly client: Client;
  /** The symbol or the number of the capital's asset. */
  readonly asset: string | number;
  readonly termsIn: (asset: CapitalAsset) => MakerTerms;
  readonly log?: (line: string) => void;
  readonly hasFeeFunds?: () => boolean;
  /** In place of the client's, for a testnet that counts its transactions. */
  readonly send?: (operations: Operations) => Promise<unknown>;
}

type ChainFacts = Pick<Observation, "unit" | "orderValueMin" | "hasTimer">;

/** The index changes at each full second, so a round begins just after it. */
const ROUND_PHASE_MS = 150;
const REPEAT_LOG_MS = 60_000;

const STATE_TEXTS: Readonly<Record<MarketState, string>> = {
  quoting: "quoting",
  reducing: "reducing a position that is above its limit",
  stale: "not quoting: the index or the node's last block is stale",
  halted: "not quoting: the market is halted or settling",
  feeReserve: "not quoting: only the reserve is left for fees",
  noBudget: "not quoting: lossLimit, positionMax or size leave less than the least order",
  unlisted: "not one of its markets",
};

/** Throws ClientError, and what `termsIn` throws. */
export async function connectMaker(options: MakerOptions): Promise<Maker> {
  const context = new MarginContext(options.client);
  const [{ timer }, contracts] = await Promise.all([featuresOf(context), context.contracts()]);
  const { asset, rules } = await context.lookUp((catalog) => ({ asset: findTradedAsset(catalog, options.asset), rules: catalog.rules }));
  const facts = { unit: asset.unit, orderValueMin: asset.unit * (rules?.orderUnitsMin ?? 0), hasTimer: timer };
  const maker = new Maker(options, asset, facts);
  for (const feed of maker.terms.markets.keys())
    if (!contracts.some((each) => each.symbol === feed && each.asset === asset.asset))
      options.log?.(`warning: the chain has no perpetual on ${feed} in ${asset.symbol} yet`);
  for (const contract of contracts)
    if (contract.isIsolated && contract.asset === asset.asset && !isWanted(maker.terms.markets, contract))
      options.log?.(`${contract.symbol} is isolated, so it needs a maker of its own whose "markets" name no other`);
  return maker;
}

export class Maker {
  readonly terms: MakerTerms;
  readonly asset: TradedAsset;
  /** Of the last round that could read the account. */
  last: { readonly seen: Observation; readonly decision: Decision } | undefined;
  /** Why the last round failed. */
  problem: string | undefined;
  readonly #options: MakerOptions;
  readonly #facts: ChainFacts;
  readonly #context: MarginContext;
  #loggedMs = 0;

  constructor(options: MakerOptions, asset: TradedAsset, facts: ChainFacts) {
    this.terms = options.termsIn({ symbol: asset.symbol, grain: grainOf(asset) });
    this.asset = asset;
    this.#options = options;
    this.#facts = facts;
    this.#context = new MarginContext(options.client);
  }

  async run(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await pause(1_050 - ((Date.now() - ROUND_PHASE_MS + 50) % 1_000), signal)) await this.round(signal);
  }

  /** Logs a failure, which the next round mends. */
  async round(stop: AbortSignal): Promise<void> {
    const problem = await this.#attempt((signal) => this.#act(AbortSignal.any([stop, signal])));
    if (stop.aborted) return;
    const hasChanged = (problem === undefined) !== (this.problem === undefined);
    this.problem = problem;
    if (!hasChanged && (problem === undefined || performance.now() - this.#loggedMs < REPEAT_LOG_MS)) return;
    this.#loggedMs = performance.now();
    this.#options.log?.(problem ?? "works again");
  }

  /** Cancels its orders and its offer, and keeps its positions. Returns why that failed. */
  withdraw(): Promise<string | undefined> {
    return this.#attempt(async (signal) => {
      if (this.last !== undefined) await this.#send(withdrawalOf(this.terms, this.last.seen.timeMs), { urgent: false, signal });
      return undefined;
    });
  }

  /** When it gives up, the orders that it has sent have expired, so two rounds never overlap on the chain. */
  async #attempt(work: (signal: AbortSignal) => Promise<string | undefined>): Promise<string | undefined> {
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(new DOMException("the round took too long", "TimeoutError")), this.terms.cancelAfterMs);
    try {
      return await work(late.signal);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      return late.signal.aborted ? "no result in time; are the node and the chain running?" : error.message;
    } finally {
      clearTimeout(timer);
    }
  }

  async #act(signal: AbortSignal): Promise<string | undefined> {
    const { module, account: owner } = this.#context;
    const { subaccount } = this.terms;
    const [listed, health] = await Promise.all([module.contracts({}, { signal }), module.health({ owner, subaccount }, { signal })]);
    const { contracts = [], timeMs = 0 } = orThrow(listed, READ).value ?? {};
    const account = orThrow(health, READ).value;
    if (account === undefined) return this.#deposit(signal);
    if (account.asset !== this.asset.asset) return `subaccount ${subaccount} holds another asset than ${this.asset.symbol}`;
    const orders = await this.#ordersBeside(account, signal);
    const hasFeeFunds = this.#options.hasFeeFunds?.() ?? true;
    const seen = { ...this.#facts, contracts, timeMs, account, orders, nowMs: Date.now(), hasFeeFunds };
    const decision = decide(this.terms, seen);
    for (const { feed, state } of decision.markets)
      if (this.last?.decision.markets.some((each) => each.feed === feed && each.state === state) !== true)
        this.#options.log?.(`${feed}: ${STATE_TEXTS[state]}`);
    this.last = { seen, decision };
    await this.#send(decision.cancels, { urgent: true, signal });
    await this.#send(decision.operations, { urgent: false, signal });
    return undefined;
  }

  /** Only a position without quotes can have a reduce-only order, so an ordinary round saves this request. */
  async #ordersBeside({ positions }: Observation["account"], signal: AbortSignal): Promise<Observation["orders"]> {
    if (positions.every(({ buys, sells }) => buys + sells > 0)) return [];
    const { client, account: owner } = this.#context;
    const { orders } = await readMarkets(client, (rpc) => rpc.subaccount({ owner, number: this.terms.subaccount }, { signal }), { signal });
    return orders;
  }

  /** MM5: the deposit is linked to opening the subaccount, which succeeds once. So no restart and no lying node makes it pay twice. */
  async #deposit(signal: AbortSignal): Promise<string | undefined> {
    const context = this.#context;
    const { account } = context;
    const { subaccount, capital } = this.terms;
    const { asset, symbol, grainDigits } = this.asset;
    const amount = `${formatGrains(this.asset, capital)} ${symbol}`;
    if ((await context.subaccount({ owner: account, number: subaccount })) !== undefined)
      return `subaccount ${subaccount} is open but holds no margin; run "sealstone perp deposit ${amount} --subaccount ${subaccount}"`;
    const { available = 0n } = await context.client.read((rpc) => rpc.account({ account, asset }, { nonces: 0, signal }), { signal });
    if (available < BigInt(capital) * 10n ** BigInt(grainDigits)) return `waiting until ${account} has ${amount}, and money for fees`;
    const deposit = context.module.operations.deposit({ subaccount, asset, grains: capital });
    await context.send([openSubaccount({ subaccount }), deposit], { prove: false, signal });
    this.#options.log?.(`deposited ${amount} as margin`);
    return undefined;
  }

  /** The operations are not linked, so that one market's refusal leaves the others quoted. */
  async #send(operations: Operations, how: { readonly urgent: boolean; readonly signal: AbortSignal }): Promise<void> {
    if (operations.length === 0) return;
    await (this.#options.send?.(operations) ?? this.#context.send(operations, { ...how, atomic: false, prove: false }));
  }
}

/** Perpetuals on a simulated chain, also on real processes. Two makers quote, feed the funds and take accounts over. Traders open one small
 *  account after another at nearly full leverage. Prices slide, jump and return, so that every step of a liquidation happens within
 *  seconds. All wait until the module is active, and predict no result. */

import { actorsFrom, clientsOf } from "../../../../chaos/modules/clients.ts";
import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import { type Actor, type ModuleGenesis, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { startReporters } from "../../oracles/sim/reporters.ts";
import { peopleOf } from "../../venue/sim/people.ts";
import { margin } from "../api.ts";
import { callForVersion } from "../earlier/wire.ts";
import { DEFAULT_CONTRACT_FEES, formatContractList } from "../wire/contracts.ts";
import { NO_TRIGGER_OPTIONS } from "../wire/trigger_options.ts";
import type { Id } from "./invariants.ts";
import { segregateAtMsOf, startSwitch } from "./segregation.ts";

export const UNIT = 100;
const asset = SECOND_ASSET;
const FEEDS = [1, 2];
/** Spot markets may come first, so the makers find the contracts among these numbers by their gifts to the funds. */
export const MARKET_NUMBERS = Array.from({ length: 16 }, (_, index) => index + 1);
/** A lot begins at 100 units. */
export const FIRST_MARK = 10_000;
/** The first contract's price in each second of trading, again and again, unless the scenario has `prices`. The second has the inverse. */
const PATH = [1, 1, 0.965, 0.935, 0.92, 0.92, 0.78, 0.78, 0.78, 0.78, 0.81, 0.84, 0.86, 1, 1, 1];
const MAKERS = 2;
const TRADERS = 4;
const PAUSE_US = { maker: 250_000, trader: 500_000, retry: 200_000 };
const OPEN_MAX = 128;

const CONTRACTS = ["BTC/USD", "ETH/USD"].map((feed) => ({ feed, asset, lot: "1", tick: "1" }));
export const PARAMETERS = { contracts: formatContractList(CONTRACTS), ...DEFAULT_CONTRACT_FEES };

export function parametersOf({ scenario }: WorkloadKeys): Values | undefined {
  const atMs = segregateAtMsOf(scenario);
  if (atMs === undefined) return undefined;
  const contracts = formatContractList(CONTRACTS.map((each, at) => ({ ...each, isIsolated: at === 1 })));
  return { ...PARAMETERS, contracts, margin: atMs === 0 ? "segregated" : "portfolio" };
}

export function marginGenesis(keys: WorkloadKeys): ModuleGenesis | undefined {
  if (!namesModule(keys.scenario, margin.name)) return undefined;
  const feePayers = keys.scenario.modules?.segregateAtMs === undefined ? [] : peopleOf(keys);
  return { spenders: actorsOf(keys), feePayers, sections: { listings: { assets: [{ asset, grainDigits: 0, unit: UNIT }], markets: [] } } };
}

const actorsOf = (keys: WorkloadKeys): readonly Actor[] => actorsFrom(keys, "margin keys", MAKERS + TRADERS);

/** What the clients know. */
interface View {
  readonly stream: Stream;
  /** The traders' accounts, the newest last. */
  readonly opened: Id[];
  readonly market: number;
  /** The makers' subaccount for that market. */
  readonly makers: number;
  /** What the reporters said a second ago. */
  readonly mark: number;
}

export function startMarginWorkload(context: WorkloadContext): ModuleWorkload | undefined {
  const { scenario } = context;
  if (!namesModule(scenario, margin.name)) return undefined;
  const actors = actorsOf(context);
  const options = { actors, openMax: OPEN_MAX, firstClient: 4_000, streamName: "margin workload" };
  const clients = clientsOf(context, margin, options);
  const openers = clientsOf(context, margin, { ...options, neverExpires: true });
  const { stream } = clients;
  const opened: Id[] = [];
  /** By feed. An isolated contract needs a subaccount of its own. */
  const subaccounts = segregateAtMsOf(scenario) === undefined ? [0, 0] : [0, 1];
  /** CF3: by the scenario's clock, so that prices keep their place among the faults. */
  let beganUs: number | undefined;
  /** The contract of each feed. */
  let markets: readonly number[] = [];

  function markAt(feed: number, atUs: number): number {
    const second = Math.floor(Math.max(0, atUs - context.lateUs() - (beganUs ?? atUs)) / 1_000_000);
    const path = scenario.modules?.prices ?? PATH;
    const factor = (path[path === PATH ? second % PATH.length : Math.min(second, path.length - 1)] as number) / (path[0] as number);
    return Math.round(FIRST_MARK * (feed === 1 ? factor : 1 / factor));
  }

  function act(index: number, atUs: number): void {
    const actor = actors[index] as Actor;
    const feed = stream.pick(FEEDS);
    clients.after(atUs, 2 * (index < MAKERS ? PAUSE_US.maker : PAUSE_US.trader), (nextUs) => act(index, nextUs));
    if (!clients.hasRoom) return;
    const view = {
      stream,
      opened,
      market: markets[feed - 1] as number,
      makers: subaccounts[feed - 1] as number,
      mark: markAt(feed, atUs - 1_000_000),
    };
    const operations = index < MAKERS ? makerOperations(view) : traderOperations(view, actor);
    if (!clients.canSeal || index < MAKERS || stream.chance(0.5)) clients.send(actor, operations, atUs);
    else clients.seal(actor, operations, atUs);
  }

  /** Sends the maker's first transaction until the module is active. */
  function begin(index: number, atUs: number): void {
    openers.send(actors[index] as Actor, makerOpening(subaccounts), atUs, (outcome) => {
      const codes = outcome.codes.slice(-MARKET_NUMBERS.length);
      const found = MARKET_NUMBERS.filter((_, at) => codes[at] === 0);
      if (found.length < FEEDS.length) return clients.at(outcome.atUs + PAUSE_US.retry, (nowUs) => begin(index, nowUs));
      markets = found;
      const starting = beganUs === undefined ? [index, ...[...actors.keys()].slice(MAKERS)] : [index];
      beganUs ??= outcome.atUs - context.lateUs();
      for (const each of starting) clients.at(outcome.atUs + 1, (nowUs) => act(each, nowUs));
    });
  }

  for (let index = 0; index < MAKERS; index++) clients.at(PAUSE_US.retry, (atUs) => begin(index, atUs));
  const reporters = startReporters(context, (atUs) => FEEDS.map((feed) => ({ feed, price: 100 * markAt(feed, atUs) })));
  const switching = startSwitch(context);
  return {
    observe(event) {
      reporters.observe?.(event);
      switching.observe?.(event);
    },
  };
}

export const opening = (subaccount: number, units: number): readonly Operation[] => [
  encodeMarketOperation({ type: "subaccountOpen", subaccount }),
  ...slotsOf(margin, "deposit", { subaccount, asset, grains: units * UNIT }),
];

/** The funds stay small, so that a jump takes one to its floor. */
const makerOpening = (subaccounts: readonly number[]): readonly Operation[] => [
  ...[...new Set(subaccounts)].flatMap((subaccount) => [
    ...opening(subaccount, subaccount === 0 ? 5_000_000 : 500_000),
    ...slotsOf(margin, "setBackstop", { subaccount, grains: 6_000 * UNIT }),
  ]),
  ...MARKET_NUMBERS.flatMap((market) => slotsOf(margin, "giveToFund", { market, grains: 1_000 * UNIT })),
];

function makerOperations({ stream, opened, market, makers: subaccount, mark }: View): readonly Operation[] {
  const sides = { bid: mark - stream.between(5, 60), bidSize: 200, ask: mark + stream.between(5, 60), askSize: 200 };
  const quote = encodeMarketOperation({ type: "quote", subaccount, market, layer: 0, ...sides, tillMs: 0, number: 0 });
  if (opened.length === 0) return [quote];
  const { owner, subaccount: target } = stream.pick(opened.slice(-32));
  const extra = stream.chance(0.8)
    ? slotsOf(margin, "takeOver", { subaccount, owner, target, sharePpm: stream.pick([500_000, 1_000_000]) })
    : slotsOf(margin, "takeFromFund", { subaccount, market, size: 10 });
  return [quote, ...extra];
}

function traderOperations({ stream, opened, market, mark }: View, { account: owner }: Actor): readonly Operation[] {
  const own = opened.filter((each) => each.owner === owner);
  const side = stream.pick(["buy", "sell"] as const);
  const away = (share: number): number => Math.round(mark * (side === "buy" ? 1 + share : 1 - share));
  const order = { type: "place", market, side, mode: "immediateOrCancel", price: away(0.05), tillMs: 0, id: 0 } as const;
  if (own.length === 0 || stream.chance(0.7)) {
    const subaccount = own.length;
    opened.push({ owner, subaccount });
    const size = Math.floor((stream.between(75, 92) * FIRST_MARK) / mark);
    return [...opening(subaccount, 1_000), encodeMarketOperation({ ...order, subaccount, size })];
  }
  const { subaccount } = stream.pick(own);
  const stop = {
    subaccount,
    id: 0,
    market,
    side,
    kind: "stop",
    isReduceOnly: true,
    triggerPrice: away(0.02),
    limit: away(subaccount % 2 === 0 ? 0.09 : 0.02),
    // X236: every other stop is a stop-limit.
    rests: subaccount % 2 === 1,
    size: 50,
  } as const;
  // Every version accepts the encoding of version 1.
  const placing = callForVersion({ name: "placeTriggerOrder", input: { ...NO_TRIGGER_OPTIONS, ...stop } }, 1);
  // X340: it changes the new stop, or the one that already has this id. Before version 3 it fails alone.
  const amendment = { ...NO_TRIGGER_OPTIONS, ...stop, persists: !stop.rests, openSize: stop.size, size: 40, coveredMin: 0 };
  return stream.pick([
    [...slotsOf(margin, placing.name, placing.input), ...slotsOf(margin, "amendTrigger", amendment)],
    slotsOf(margin, "withdraw", { subaccount, grains: 50 * UNIT }),
    [encodeMarketOperation({ ...order, subaccount, size: 200, isReduceOnly: true })],
  ]);
}

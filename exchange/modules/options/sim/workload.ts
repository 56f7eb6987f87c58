/** Series on a simulated chain, also on real processes, beside margin's workload. A key of the venue lists a far expiry, and again and
 *  again a near one. A maker quotes and takes over, traders sell far options with little margin while the volatility jumps, and a vault
 *  sells near puts. Under segregated margin the traders sell near series instead, as many as their cash covers. All wait until the module is active, and predict no result. */

import { actorsFrom, type Clients, clientsOf, newestLedgerOf } from "../../../../chaos/modules/clients.ts";
import { isCombined, type WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { TraceEvent } from "../../../../chaos/trace/events.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import type { Actor, ModuleGenesis } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { margin } from "../../margin/api.ts";
import { FIRST_MARK, MARKET_NUMBERS, opening, UNIT } from "../../margin/sim/workload.ts";
import { sendingReportersOf } from "../../oracles/sim/reporters.ts";
import { peopleOf } from "../../venue/sim/index.ts";
import { options } from "../api.ts";
import { price } from "../wire/black.ts";
import { encodeStrikes, encodeSurfaces, SURFACE_POINTS, YEAR_SECONDS } from "../wire/series.ts";

export const PARAMETERS = { windowSeconds: 3, restSeconds: 1 };

const NEAR_MS = 8_000;
const FAR_MS = 90 * 86_400_000;
/** The volatility in each second, again and again. */
const VOLATILITIES = [0.6, 0.6, 0.6, 0.6, 1, 3, 3];
/** The near put is in the money, so that it has a premium. */
const NEAR_STRIKE = 11_000;
const TRADERS = 2;
const PAUSE_US = 400_000;
const SECOND_US = 1_000_000;
const VAULT = 1;

export function optionsGenesis(keys: WorkloadKeys): ModuleGenesis | undefined {
  return namesModule(keys.scenario, options.name) ? { spenders: actorsOf(keys), feePayers: peopleOf(keys).slice(0, 1) } : undefined;
}

export function startOptionsWorkload(context: WorkloadContext): ModuleWorkload | undefined {
  return namesModule(context.scenario, options.name) ? new OptionsWorkload(context) : undefined;
}

/** The maker, the vault's manager, and the traders. */
const actorsOf = (keys: WorkloadKeys): readonly Actor[] => actorsFrom(keys, "options keys", 2 + TRADERS);

/** Its future, call and put have three markets in a row. */
interface Listed {
  readonly expiryMs: number;
  readonly future: number;
}

class OptionsWorkload implements ModuleWorkload {
  readonly #context: WorkloadContext;
  readonly #clients: Clients;
  readonly #stream: Stream;
  readonly #maker: Actor;
  readonly #manager: Actor;
  readonly #traders: readonly Actor[];
  readonly #key: Actor;
  /** The far expiry first. */
  readonly #listed: Listed[] = [];
  readonly #opened: { readonly owner: Actor["account"]; readonly target: number }[] = [];
  #perpetual = 0;
  /** The first surface must be a calm one, since later ones count only in steps (X94). */
  #begunUs = 0;

  constructor(context: WorkloadContext) {
    const [maker, manager, ...traders] = actorsOf(context);
    this.#context = context;
    this.#clients = clientsOf(context, options, { neverExpires: true, firstClient: 5_000, streamName: "options workload" });
    this.#stream = this.#clients.stream;
    this.#maker = maker as Actor;
    this.#manager = manager as Actor;
    this.#traders = traders;
    this.#key = peopleOf(context)[0] as Actor;
    this.#clients.at(PAUSE_US, (atUs) => this.#findPerpetual(atUs));
  }

  observe(event: TraceEvent): void {
    this.#clients.observe(event);
  }

  /** One transaction after the other, each at least `pauseUs` after the start of the last. */
  #repeat(actor: Actor, { atUs, pauseUs }: Record<"atUs" | "pauseUs", number>, operationsAt: (atUs: number) => readonly Operation[]): void {
    this.#clients.at(atUs, () =>
      this.#clients.send(actor, operationsAt(atUs), atUs, ({ atUs: doneUs }) =>
        this.#repeat(actor, { atUs: Math.max(doneUs + 1, atUs + pauseUs), pauseUs }, operationsAt),
      ),
    );
  }

  /** As margin's makers do. Series get the numbers behind the two perpetuals. */
  #findPerpetual(atUs: number): void {
    const gifts = MARKET_NUMBERS.flatMap((market) => slotsOf(margin, "giveToFund", { market, grains: 2_000 * UNIT }));
    this.#clients.send(this.#maker, [...opening(0, 5_000_000), ...gifts], atUs, ({ codes, atUs: doneUs }) => {
      this.#perpetual = codes.slice(-MARKET_NUMBERS.length).indexOf(0) + 1;
      this.#clients.at(doneUs + (this.#perpetual === 0 ? PAUSE_US : 1), (nowUs) =>
        this.#perpetual === 0 ? this.#findPerpetual(nowUs) : this.#list(nowUs),
      );
    });
  }

  #list(atUs: number): void {
    const listed = this.#listed;
    const isFar = listed.length === 0;
    const expiryMs = 1_000 * Math.floor((this.#clients.timeMsAt(atUs) + (isFar ? FAR_MS : NEAR_MS)) / 1_000);
    const terms = { batchMs: isFar ? 0 : 2_000, strikes: encodeStrikes([isFar ? FIRST_MARK : NEAR_STRIKE]) };
    const slots = slotsOf(options, "list", { perpetual: this.#perpetual, expiryMs, hasFuture: true, kinds: "both", ...terms });
    this.#clients.send(this.#key, slots, atUs, ({ codes: [code], atUs: doneUs }) => {
      if (code === 0) listed.push({ expiryMs, future: this.#findFuture(expiryMs) ?? this.#perpetual + 2 + 3 * listed.length });
      if (code === 0 && listed.length === 2) this.#begin(doneUs + 1);
      this.#clients.at(doneUs + (code !== 0 ? PAUSE_US : isFar ? 1 : 1_000 * NEAR_MS), (nowUs) => this.#list(nowUs));
    });
  }

  /** CM1: other clients open markets too. */
  #findFuture(expiryMs: number): number | undefined {
    const ledger = isCombined(this.#context.scenario) ? newestLedgerOf(this.#context) : undefined;
    return ledger && rowsOf(ledger, options, "series").find((row) => row.expiryMs === expiryMs)?.market;
  }

  #begin(atUs: number): void {
    this.#begunUs = atUs;
    for (const reporter of sendingReportersOf(this.#context))
      this.#repeat(reporter, { atUs, pauseUs: SECOND_US }, (nowUs) => this.#report(nowUs));
    this.#repeat(this.#maker, { atUs, pauseUs: PAUSE_US }, (nowUs) => this.#make(nowUs));
    for (const trader of this.#traders) this.#repeat(trader, { atUs, pauseUs: 2 * PAUSE_US }, () => this.#trade(trader));
    const vault = slotsOf(options, "openVault", {
      subaccount: VAULT,
      from: 0,
      perpetual: this.#perpetual,
      tenorDays: 1,
      grains: 5_000 * UNIT,
    });
    const opened = encodeMarketOperation({ type: "subaccountOpen", subaccount: VAULT });
    this.#clients.send(this.#manager, [...opening(0, 10_000), opened, ...vault], atUs, ({ atUs: doneUs }) =>
      this.#repeat(this.#manager, { atUs: doneUs + 1, pauseUs: PAUSE_US }, () => this.#manage()),
    );
  }

  /** The perpetual's mark, since an expiry is stale while its forward is far from that. Real processes show no ledger. */
  get #forward(): number {
    const ledger = newestLedgerOf(this.#context);
    return (ledger && rowsOf(ledger, margin, "marks").find(({ market }) => market === this.#perpetual)?.mark) || FIRST_MARK;
  }

  get #isSegregated(): boolean {
    const ledger = newestLedgerOf(this.#context);
    return ledger !== undefined && rowsOf(ledger, options, "ceilings").length > 0;
  }

  #volatilityAt(atUs: number): number {
    return VOLATILITIES[Math.floor(Math.max(0, atUs - this.#begunUs) / SECOND_US) % VOLATILITIES.length] as number;
  }

  #report(atUs: number): readonly Operation[] {
    const volatilities = SURFACE_POINTS.map((point) => Math.round(1e6 * this.#volatilityAt(atUs) + 10_000 * point * point));
    const expiries = [this.#listed[0], this.#listed.at(-1)] as Listed[];
    const surfaces = encodeSurfaces(expiries.map(({ expiryMs }) => ({ feed: 1, expiryMs, forward: 100 * this.#forward, volatilities })));
    return slotsOf(options, "report", { timeMs: this.#clients.timeMsAt(atUs), surfaces });
  }

  #make(atUs: number): readonly Operation[] {
    const stream = this.#stream;
    const far = this.#listed[0] as Listed;
    const near = this.#listed.at(-1) as Listed;
    const option = { forward: this.#forward, strike: FIRST_MARK, years: FAR_MS / 1_000 / YEAR_SECONDS };
    const premium = Math.round(price({ kind: "call", ...option, volatility: this.#volatilityAt(atUs - SECOND_US) }));
    const quotes = [option.forward, premium, premium + option.strike - option.forward].map((mark, at) => {
      const sides = { bid: Math.max(1, mark - 20), bidSize: 200, ask: mark + 20, askSize: 200 };
      return encodeMarketOperation({ type: "quote", subaccount: 0, market: far.future + at, layer: 0, ...sides, tillMs: 0, number: 0 });
    });
    const bid = orderOf({
      subaccount: 0,
      market: near.future + 2,
      side: "buy",
      price: Math.max(0, NEAR_STRIKE - option.forward) + 500,
      size: 20,
    });
    if (this.#isSegregated) {
      const future = orderOf({ subaccount: 0, market: near.future, side: "buy", price: option.forward + 100, size: 20 });
      return [...quotes, bid, future];
    }
    if (this.#opened.length === 0 || stream.chance(0.5)) return [...quotes, bid];
    const takeover = slotsOf(margin, "takeOver", { subaccount: 0, ...stream.pick(this.#opened.slice(-8)), sharePpm: 1_000_000 });
    return [
      ...quotes,
      bid,
      ...takeover,
      ...slotsOf(margin, "takeFromFund", { subaccount: 0, market: far.future + stream.below(3), size: 20 }),
    ];
  }

  /** Opens another small account, which sells the near future or put at about the limit of its cover. An earlier one withdraws. */
  #tradeCovered(subaccount: number): readonly Operation[] {
    const at = this.#stream.pick([0, 2]);
    const order = { subaccount, market: (this.#listed.at(-1) as Listed).future + at, size: this.#stream.between(3, 10) };
    const earlier = { subaccount: Math.max(0, subaccount - 3), grains: this.#stream.between(100, 900) * UNIT };
    const sale = orderOf({ ...order, side: "sell", price: at === 0 ? this.#forward - 300 : 1 });
    return [...opening(subaccount, 1_000), sale, ...slotsOf(margin, "withdraw", earlier)];
  }

  /** Opens another small account, which sells options, or trades the future, so that a jump of the index can bankrupt it. */
  #trade({ account: owner }: Actor): readonly Operation[] {
    const subaccount = this.#opened.filter((each) => each.owner === owner).length;
    const at = this.#stream.pick([0, 0, 1, 2]);
    const { future } = this.#listed[0] as Listed;
    this.#opened.push({ owner, target: subaccount });
    if (this.#isSegregated) return this.#tradeCovered(subaccount);
    const isBuy = at === 0 && this.#forward > 0.9 * FIRST_MARK;
    const terms = isBuy ? ({ side: "buy", price: FIRST_MARK + 100 } as const) : ({ side: "sell", price: 300 } as const);
    const size = this.#stream.between(30, 48) + (at === 0 ? 35 : 0);
    return [...opening(subaccount, 1_000), orderOf({ subaccount, market: future + at, size, ...terms })];
  }

  #manage(): readonly Operation[] {
    const market = (this.#listed.at(-1) as Listed).future + 2;
    const shares = this.#stream.chance(0.5)
      ? slotsOf(options, "joinVault", { subaccount: 0, vault: 1, grains: 100 * UNIT })
      : slotsOf(options, "leaveVault", { subaccount: 0, vault: 1, shares: 50 * UNIT });
    return [
      orderOf({ subaccount: VAULT, market, side: "sell", price: Math.max(0, NEAR_STRIKE - this.#forward) + 100, size: 10 }),
      ...shares,
    ];
  }
}

function orderOf(terms: Record<"subaccount" | "market" | "price" | "size", number> & { readonly side: "buy" | "sell" }): Operation {
  return encodeMarketOperation({ type: "place", mode: "immediateOrCancel", tillMs: 0, id: 0, ...terms });
}

/** X543: the first state of every plan. It is the venue that `sealstone init --venue` writes, with two more spot markets, and an owner
 *  who has followed the manual. */

import { slotsOf } from "../../../../../chaos/modules/slots.ts";
import { chainIdOf } from "../../../../../crypto/hashes.ts";
import { withRevision } from "../../../../../crypto/planned_revision.ts";
import { createLedger } from "../../../../../ledger/ledger.ts";
import type { ModuleState } from "../../../../../ledger/modules/interface.ts";
import { withLatestVersions } from "../../../../../node/config/template_modules.ts";
import { loadStates, type NodeModuleEntry } from "../../../../../node/modules/entry.ts";
import { assert } from "../../../../../types/assert.ts";
import type { Genesis } from "../../../../../types/genesis.ts";
import { Epoch, TimestampMs } from "../../../../../types/ids.ts";
import type { MarketOperation } from "../../../../../types/markets/market_operation.ts";
import type { Side } from "../../../../../types/markets/terms.ts";
import { exampleVenue } from "../../../../venue_file/example.ts";
import { venueGenesisOf } from "../../../../venue_file/genesis.ts";
import { parseVenue } from "../../../../venue_file/read.ts";
import type { VenueModuleEntry } from "../../../../venue_file/venue.ts";
import { margin } from "../../../margin/api.ts";
import { idOf, type Plan, VALIDATOR_KEY } from "../../../margin/sim/fixture.ts";
import { type Block, RewindingChain } from "../../../margin/sim/profit/chain.ts";
import { marketsOf } from "../../../markets/state/index.ts";
import { oracles } from "../../../oracles/api.ts";
import { encodePrices } from "../../../oracles/wire/feeds.ts";
import { guards } from "../../api.ts";
import { encodeDailyLimits } from "../../wire/limits.ts";

export type Entries = readonly (VenueModuleEntry & Pick<NodeModuleEntry, "state">)[];
type Placed = Extract<MarketOperation, { type: "place" }>;

/** Amounts of USD are in scaled base units. */
export const DOLLAR = 1_000_000;
export const DAILY_DOLLARS = 100;
export const SPOT = 1;
export const ETH_BTC = 2;
export const BTC_USD = 3;
export const PERPETUAL = 4;
/** The owner's subaccounts. It has chosen the number of the last one itself. */
export const SUBACCOUNTS = { spot: 0, margin: 1, savings: 7 } as const;
/** In cents. */
export const FIRST_INDEX = 6_000_000;
export const ETH_PRICE = 300_000;
/** The true price of each spot market, in its ticks. */
export const SPOT_PRICES = { [SPOT]: ETH_PRICE, [ETH_BTC]: 50_000, [BTC_USD]: 60_000 } as const;
export type SpotMarket = keyof typeof SPOT_PRICES;
/** The honest maker quotes this far from those prices. */
export const HALF_SPREAD = 0.005;

const PEOPLE = ["owner", "second", "safe", "agent", "spot-agent", "friend", "partner", "dealer"];
const QUOTED_LOTS = { [SPOT]: 600_000, [ETH_BTC]: 90_000, [BTC_USD]: 400_000 } as const;
const ALL_MARKETS = 0xffff_ffff;
const START_MS = 1_799_996_400_000;
const VALIDATOR = {
  blsPublicKey: new Uint8Array(48),
  blsPossession: new Uint8Array(96),
  ed25519PublicKey: VALIDATOR_KEY,
  sealingPublicKey: new Uint8Array(32),
  weight: 1,
};

/** No step carries a signature of its own. */
const NO_PROOFS = { bls: { verify: () => false, verifyPossession: () => false, verifyAggregate: () => false }, verifyEd25519: () => false };

export async function openVenue(revision: number, entries: Entries): Promise<Venue> {
  const accounts = PEOPLE.map((name) => `  ${name}: { balances: [20000000 USD, 2000 ETH, 100 BTC] }\n`).join("");
  const text = (await exampleVenue("venue", entries))
    .replace("\naccounts:\n", `$&${accounts}`)
    .replace("  ETH: { decimals: 18 }\n", "$&  BTC: { decimals: 18 }\n")
    .replace(/ {4}ETH\/USD: \{ tick.*\n/, "$&    ETH/BTC: { tick: 0.000001, lot: 0.001 }\n    BTC/USD: { tick: 1, lot: 0.00001 }\n")
    .replace("minimumOrders: [10 USD", "$&, 0.0002 BTC");
  // Segregated margin came with revision 3.
  const file = revision < 3 ? text.replace("  margin: segregated\n", "") : text;
  const parsed = await parseVenue(file, { modules: entries, file: "venue.yaml", accountOf: idOf, revision, isTestnet: true });
  const chain = withLatestVersions(venueGenesisOf(parsed, []), entries, revision);
  const start = { timeMs: TimestampMs.of(START_MS), epoch: Epoch.of(0), validators: [VALIDATOR] };
  return new Venue(withRevision({ ...chain, ...start, name: "venue", application: "ledger" }, revision), await loadStates(entries));
}

export class Venue extends RewindingChain {
  readonly genesis: Genesis;
  readonly usd: number;
  readonly eth: number;
  readonly btc: number;
  /** What the reporters send, in cents. */
  index = FIRST_INDEX;
  /** Transactions of others for each of the next blocks. */
  background: Iterator<readonly Plan[], undefined> | undefined;
  #orders = 0;
  readonly #firstOrders: number;

  constructor(genesis: Genesis, modules: readonly ModuleState[]) {
    const options = { genesis, chainId: chainIdOf(genesis), modules, backends: NO_PROOFS };
    super((hasher) => ({ ledger: createLedger({ ...options, hasher }), timeMs: START_MS }), 2n * BigInt(DOLLAR));
    this.genesis = genesis;
    this.usd = genesis.parameters.feeAsset;
    this.eth = this.usd + 1;
    this.btc = this.usd + 2;
    this.advance(1);
    this.#fund();
    this.must(["owner", this.protection("second", "safe", DAILY_DOLLARS)]);
    this.#firstOrders = this.#orders;
    this.save();
  }

  override restore(): void {
    super.restore();
    this.index = FIRST_INDEX;
    this.background = undefined;
    this.#orders = this.#firstOrders;
  }

  override execute(plans: readonly Plan[], timeMs: number): Block {
    const block = super.execute([...plans, ...(this.background?.next().value ?? [])], timeMs);
    return { ...block, codes: block.codes.slice(0, plans.length) };
  }

  /** One block. Returns "ok" or the first error of each transaction. */
  run(...plans: readonly Plan[]): readonly string[] {
    return this.execute(plans, this.timeMs + 1).codes;
  }

  must(...plans: readonly Plan[]): void {
    const codes = this.run(...plans);
    assert(
      codes.every((code) => code === "ok"),
      `honest operations succeed, and not with ${codes.join(", ")}`,
    );
  }

  /** The reporters send `index` at the end of so many seconds, and the next block has it as its mark. */
  advance(seconds: number): void {
    const nextMs = 1_000 * (Math.floor(this.timeMs / 1_000) + seconds);
    const timeMs = Math.max(this.timeMs, nextMs - 1);
    const report = slotsOf(oracles, "report", { timeMs, prices: encodePrices([{ feed: 1, price: this.index }]) });
    this.execute(
      [1, 2, 3].map((number) => [`reporter-${number}`, report]),
      timeMs,
    );
    this.execute([], nextMs);
  }

  contract() {
    const [contract] = this.query(margin, "contracts", {}).contracts;
    assert(contract !== undefined, "the venue lists a perpetual");
    return contract;
  }

  health(subaccount: number = SUBACCOUNTS.margin) {
    return this.query(margin, "health", { owner: idOf("owner"), subaccount });
  }

  position(): number {
    return this.health().positions[0]?.size ?? 0;
  }

  /** Of the owner's spot subaccount, with what its orders reserve. */
  holding(asset: number): number {
    const held = marketsOf(this.ledger)?.subaccount({ owner: idOf("owner"), number: SUBACCOUNTS.spot })?.holdings;
    const { free = 0, reserved = 0 } = held?.find((each) => each.asset === asset) ?? {};
    return free + reserved;
  }

  spotTerms(market: SpotMarket = SPOT): Readonly<Record<"base" | "quote" | "lot" | "tickValue", number>> {
    const terms = this.genesis.listings?.markets[market - 1];
    assert(terms !== undefined, "the venue lists a spot market");
    return terms;
  }

  /** `lots` are negative for a sale. */
  order(market: number, { lots, ...terms }: { readonly lots: number } & Pick<Placed, "price" | "mode" | "isReduceOnly">): Placed {
    const side: Side = lots > 0 ? "buy" : "sell";
    return { type: "place", subaccount: subaccountIn(market), market, side, size: Math.abs(lots), tillMs: 0, id: ++this.#orders, ...terms };
  }

  /** The honest maker replaces its quotes. Each side is worth more than the owner has. */
  quoting(market: SpotMarket): Plan {
    const quote = (sign: number) => {
      const price = Math.round(SPOT_PRICES[market] * (1 - sign * HALF_SPREAD));
      return this.order(market, { lots: sign * QUOTED_LOTS[market], price, mode: "postOnly" });
    };
    return ["dealer", cancelAll(market), quote(1), quote(-1)];
  }

  protection(secondKey: string, safeAccount: string, dollars: number) {
    const daily = encodeDailyLimits([{ asset: this.usd, grains: dollars * DOLLAR }]);
    return slotsOf(guards, "protect", { secondKey: idOf(secondKey), safeAccount: idOf(safeAccount), daily });
  }

  marginOpening(subaccount: number, grains: number) {
    return [{ type: "subaccountOpen", subaccount } as const, slotsOf(margin, "deposit", { subaccount, asset: this.usd, grains })];
  }

  #fund(): void {
    const { lot, tickValue } = this.spotTerms();
    for (const [name, dollars] of [
      ["owner", 96_000],
      ["friend", 6_000_000],
      ["dealer", 6_000_000],
    ] as const) {
      const half = (dollars * DOLLAR) / 2;
      this.must([
        name,
        { type: "subaccountOpen", subaccount: SUBACCOUNTS.spot },
        { type: "deposit", subaccount: SUBACCOUNTS.spot, asset: this.usd, grains: half },
        { type: "deposit", subaccount: SUBACCOUNTS.spot, asset: this.eth, grains: (half / (ETH_PRICE * tickValue)) * lot },
        ...this.marginOpening(SUBACCOUNTS.margin, (name === "owner" ? 100_000 : dollars) * DOLLAR),
      ]);
    }
    this.must(["owner", ...this.marginOpening(SUBACCOUNTS.savings, 20_000 * DOLLAR)]);
    for (const [name, market] of [
      ["agent", PERPETUAL],
      ["spot-agent", ALL_MARKETS],
    ] as const) {
      const subaccount = subaccountIn(market);
      const rights = { type: "agentSet", subaccount, market, key: idOf(name), rights: "trade", tillMs: 0 } as const;
      this.must([name, { type: "agentServe", owner: idOf("owner"), subaccount }], ["owner", rights]);
    }
    const bitcoins = { type: "deposit", subaccount: SUBACCOUNTS.spot, asset: this.btc, grains: 5e6 * this.spotTerms(BTC_USD).lot } as const;
    this.must(["dealer", bitcoins], ["friend", bitcoins]);
    for (const market of [SPOT, ETH_BTC, BTC_USD] as const) {
      // A first trade sets the reference.
      const order = (lots: number, mode: Placed["mode"]) => this.order(market, { lots, price: SPOT_PRICES[market], mode });
      this.must(["dealer", order(20, "postOnly")], ["friend", order(-20, "immediateOrCancel")]);
      this.must(this.quoting(market));
    }
  }
}

export const subaccountIn = (market: number): number => (market === PERPETUAL ? SUBACCOUNTS.margin : SUBACCOUNTS.spot);

export const cancelAll = (market: number) => ({ type: "cancelAll", subaccount: subaccountIn(market), market, sides: "both" }) as const;

/** What the accounts and the funds hold before and after each block, read from queries. An account is read again only if the block has
 *  named it, so a quiet second costs one query. Money is in scaled base units. */

import { eventsOf } from "../../../../../../chaos/modules/reading.ts";
import type { Values } from "../../../../../../types/modules/declaration.ts";
import { lending } from "../../../../lending/api.ts";
import { options } from "../../../../options/api.ts";
import { margin } from "../../../api.ts";
import { activeOf } from "../../fixture.ts";
import type { Block } from "../chain.ts";
import { ACCOUNTS } from "./steps.ts";
import { HELPERS, type Venue } from "./venue.ts";

export type Event = { readonly name: string } & Values;

export interface Holder {
  readonly name: string;
  readonly subaccount: number;
}

export interface Holdings {
  /** Equity, less the value of its perpetuals. Marks and funding do not change it in an account that holds nothing else. */
  readonly base: number;
  /** Lots by market. */
  readonly perpetuals: ReadonlyMap<number, number>;
  readonly seriesCount: number;
  readonly collateralLots: number;
}

export interface Perpetual {
  readonly name: string;
  readonly mark: number;
  readonly tickValue: number;
  readonly isLive: boolean;
  readonly isInGrace: boolean;
  /** Of a long lot: its value at the mark, less all its funding. */
  readonly value: number;
  readonly fund: { readonly equity: number; readonly size: number };
}

export interface State {
  readonly perpetuals: ReadonlyMap<number, Perpetual>;
  readonly accounts: ReadonlyMap<Holder, Holdings>;
}

/** One block, as the checks see it. */
export interface Change {
  readonly before: State;
  readonly after: State;
  readonly block: Block;
  /** Of margin, options and lending. */
  readonly events: readonly Event[];
  /** Users have sent transactions other than reports and quotes. */
  readonly hasUsers: boolean;
}

const HOLDERS: readonly Holder[] = [
  ...ACCOUNTS.flatMap((name) => [0, 1].map((subaccount) => ({ name, subaccount }))),
  ...HELPERS,
  { name: "saver", subaccount: 0 },
];

export class Observer {
  state: State;
  readonly #venue: Venue;
  readonly #byId = new Map<string, Holder>();
  readonly #bySlot = new Map<number, Holder>();

  constructor(venue: Venue) {
    this.#venue = venue;
    const { chain } = venue;
    const { accounts } = activeOf(chain.ledger, margin).tables;
    for (const holder of HOLDERS) {
      const key = { owner: chain.idOf(holder.name), subaccount: holder.subaccount };
      this.#byId.set(`${key.owner} ${key.subaccount}`, holder);
      this.#bySlot.set(accounts?.get(key)?.slot as number, holder);
    }
    const perpetuals = this.#readPerpetuals();
    this.state = { perpetuals, accounts: new Map(HOLDERS.map((holder) => [holder, this.#read(holder, perpetuals)])) };
  }

  /** Undefined for a fund or a pool. */
  holderOf({ owner, subaccount }: Values): Holder | undefined {
    return this.#byId.get(`${owner} ${subaccount}`);
  }

  holderAt(slot: number): Holder | undefined {
    return this.#bySlot.get(slot);
  }

  follow(block: Block, senders: readonly string[]): Change {
    const before = this.state;
    const events = [margin, options, lending].flatMap((api) => eventsOf(api, block.result.moduleEvents));
    const fills = block.marketEvents.filter((event) => event.type === "fill");
    const hasClosed = events.some(({ name, why }) => name === "positionClosed" && why === "bankrupt");
    // A bankruptcy could pay an account that no event names.
    const named = new Set([
      ...HOLDERS.filter(({ name }) => hasClosed || senders.includes(name)),
      ...events.map((event) => this.holderOf(event)),
      ...fills.flatMap(({ buyer, seller }) => [buyer, seller].map(({ subaccount }) => this.holderAt(subaccount))),
    ]);
    const perpetuals = this.#readPerpetuals();
    const read = [...named].flatMap((holder) => (holder === undefined ? [] : [[holder, this.#read(holder, perpetuals)] as const]));
    this.state = { perpetuals, accounts: read.length === 0 ? before.accounts : new Map([...before.accounts, ...read]) };
    return { before, after: this.state, block, events, hasUsers: senders.length > 0 };
  }

  #readPerpetuals(): State["perpetuals"] {
    const { contracts } = this.#venue.chain.query(margin, "contracts", {});
    return new Map(
      contracts.map(({ market, symbol, mark, tickValue, status, fundingSum, fund }) => {
        const value = mark * tickValue - Number(fundingSum) / 2 ** 32;
        return [
          market,
          { name: symbol.slice(0, 3), mark, tickValue, isLive: status === "live", isInGrace: status === "grace", value, fund },
        ];
      }),
    );
  }

  #read({ name, subaccount }: Holder, values: State["perpetuals"]): Holdings {
    const { chain } = this.#venue;
    const id = { owner: chain.idOf(name), subaccount };
    const { equity, positions } = chain.query(options, "portfolio", id);
    const held = positions.filter(({ size }) => size !== 0);
    const perpetuals = new Map(held.filter(({ kind }) => kind === "perpetual").map(({ market, size }) => [market, size]));
    const collateralLots = chain.query(lending, "account", id).holdings[0]?.lots ?? 0;
    const base = equity - worthOf(perpetuals, (market) => values.get(market)?.value ?? 0);
    return { base, perpetuals, seriesCount: held.length - perpetuals.size, collateralLots };
  }
}

export function worthOf(lots: ReadonlyMap<number, number>, lotValueOf: (market: number) => number): number {
  let worth = 0;
  for (const [market, size] of lots) worth += size * lotValueOf(market);
  return worth;
}

export const hasOnlyPerpetuals = ({ seriesCount, collateralLots }: Holdings): boolean => seriesCount + collateralLots === 0;
export const hasOnlyCash = (holdings: Holdings): boolean => hasOnlyPerpetuals(holdings) && holdings.perpetuals.size === 0;
export const labelOf = ({ name, subaccount }: Holder): string => (subaccount === 0 ? name : `${name}/${subaccount}`);

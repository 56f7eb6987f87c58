/** The bounds of contracts that clients need too, and the text of the parameter `contracts` (exchange/modules/margin/SPEC.md). */

import { formatPercent, InputError, parsePercent } from "../../../../types/assets/units.ts";

export const CONTRACTS_MAX = 256;
export const POSITIONS_MAX = 64;
export const TRIGGERS_MAX = 16;
export const BACKSTOPS_MAX = 256;
/** The most accounts that a query lists. */
export const LISTED_ACCOUNTS_MAX = 1_000;
/** The most accounts of one owner in a page of the query `ownerAccounts`. */
export const OWNER_ACCOUNTS_MAX = 64;
/** What the parameters of a plan have space for, beside the fees. */
export const CONTRACT_LIST_BYTES_MAX = 1_000;
export const SIZE_DECIMALS_MAX = 18;
export const INITIAL_PPM_MIN = 10_000;
export const INITIAL_PPM_MAX = 500_000;
export const INITIAL_PPM_DEFAULT = 100_000;
export const FEE_PPM_MAX = 10_000;
export const CAP_UNITS_DEFAULT = 10_000_000;
/** X44: the share that takes everything. */
export const WHOLE_SHARE_PPM = 1_000_000;
/** X36: the least initial margin of a position, and what a trigger keeps in its account. */
export const POSITION_UNITS_MIN = 10;
/** The upper ends of the bands in which `atRisk` counts accounts, as the move against them that starts their liquidation. */
export const DISTANCE_BANDS_PPM = [0, 10_000, 20_000, 50_000, 100_000, 200_000] as const;
/** X425: how far ahead the last day of a switch to segregated margin may be. No series runs longer. */
export const TRANSITION_DAYS_MAX = 731;

export const DEFAULT_CONTRACT_FEES = { takerPpm: 450, makerPpm: 100, rebatePpm: 0 } as const;

/** A contract as a plan lists it. */
export interface ListedContract {
  /** The symbol of its feed, such as "BTC/USD". */
  readonly feed: string;
  /** The number of the quote asset. */
  readonly asset: number;
  /** The least size in the underlying, such as "0.001". */
  readonly lot: string;
  /** The least step of the price, such as "0.5". */
  readonly tick: string;
  readonly initialPpm?: number;
  /** X37: the cap on the value of open interest, in units of the quote asset. */
  readonly capUnits?: number;
  /** X423: an account that holds it holds nothing else. It needs version 3. */
  readonly isIsolated?: boolean;
}

/** A listed contract with its defaults. `isIsolated` is absent unless it is true. */
export type ParsedContract = ListedContract & Required<Pick<ListedContract, "initialPpm" | "capUnits">>;

const ITEM = /^ *([^ :]+):(\d{1,10}):(\d{1,16}(?:\.\d{1,18})?):(\d{1,16}(?:\.\d{1,18})?)(?::([^ :]+)(?::(\d{1,10})(:isolated)?)?)? *$/;

/** The parameter `contracts`, as in "BTC/USD:1:0.001:0.5:5%:20000000": feed, asset, lot, tick, initial rate and cap. The item of an isolated
 *  contract ends with ":isolated". */
export function formatContractList(contracts: readonly ListedContract[]): string {
  const items = contracts.map(({ feed, asset, lot, tick, initialPpm = INITIAL_PPM_DEFAULT, capUnits = CAP_UNITS_DEFAULT, isIsolated }) =>
    [feed, asset, lot, tick, formatPercent(initialPpm), capUnits, ...(isIsolated ? ["isolated"] : [])].join(":"),
  );
  return items.join(",");
}

/** An item may leave out the cap, or the initial rate and the cap. Throws InputError for another form. Ranges are not validated. */
export function parseContractList(text: string): readonly ParsedContract[] {
  const items = text.trim() === "" ? [] : text.split(",").filter((item) => !isTierItem(item));
  return items.map((item) => {
    const [, feed, asset, lot, tick, initial, cap, isolated] = ITEM.exec(item) ?? [];
    if (feed === undefined || lot === undefined || tick === undefined) {
      throw new InputError(
        'the parameter "contracts" must list feed, asset, lot, tick, rate and cap, as in "BTC/USD:1:0.001:0.5:5%:20000000"',
      );
    }
    const initialPpm = initial === undefined ? INITIAL_PPM_DEFAULT : parsePercent(initial, "an initial rate");
    const capUnits = cap === undefined ? CAP_UNITS_DEFAULT : Number(cap);
    return { feed, asset: Number(asset), lot, tick, initialPpm, capUnits, ...(isolated !== undefined && { isIsolated: true }) };
  });
}

/** X161: in whole minutes. `max` also bounds a freeze. */
export const PROFIT_WAIT_SECONDS = { min: 3_600, default: 4 * 3_600, max: 7 * 86_400 } as const;

/** X239: whether an item of the parameter `contracts` is a fee tier. No contract has a percentage in place of its lot. */
export const isTierItem = (item: string): boolean => /^ *tier:\d+:[^:]+%:[^:]+% *$/.test(item);

/** X272: a tick is too coarse unless the maintenance margin of a lot covers so many of them. */
export const MAINTENANCE_TICKS_MIN = 10;

/** How many ticks the maintenance rate covers at this mark. */
export const maintenanceTicksOf = (mark: number, maintenancePpm: number): number => Math.floor((mark * maintenancePpm) / 1_000_000);

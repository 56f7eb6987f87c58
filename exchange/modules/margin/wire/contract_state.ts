/** The fields of the table `contractStates`. */

import { t } from "../../../../types/schema/index.ts";

export const contractState = {
  /** The cap that the initial rate follows while `lowerCap` holds the real one below it, or 0 (X273). */
  rateCapUnits: t.u32,
  /** The last hour with a new mark outside a halt, the range of such marks in it, and their range with the hour before (X275). */
  hour: t.u32,
  hourLow: t.u32,
  hourHigh: t.u32,
  low: t.u32,
  high: t.u32,
  /** The mark that a settling contract has yet to move to, or 0. */
  finalMark: t.u32,
  /** The market to which its positions move, or 0 (X274). */
  successor: t.u32,
};

export type ContractState = Readonly<Record<keyof typeof contractState, number>>;

export const NO_CONTRACT_STATE = Object.fromEntries(Object.keys(contractState).map((name) => [name, 0])) as ContractState;

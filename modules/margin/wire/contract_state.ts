/** The fields of the table `contractStates`. */

import { t } from "../../../types/schema/index.ts";

export const contractState = {
  /** The cap that the initial rate follows while `lowerCap` holds the real one below it, or 0 (X273). */
  rateCapUnits: t.u32,
};

export type ContractState = Readonly<Record<keyof typeof contractState, number>>;

export const NO_CONTRACT_STATE = Object.fromEntries(Object.keys(contractState).map((name) => [name, 0])) as ContractState;

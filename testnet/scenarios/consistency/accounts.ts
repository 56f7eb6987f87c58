/** The accounts of the register of the consistency workload (CF11). */

import type { GenesisHooks } from "../../../chaos/workload/genesis.ts";
import { sha256 } from "../../../crypto/hashes.ts";
import { asciiBytes, toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";

/** The account that is opened when the register takes this value. Nobody has its key. */
export const markerOf = (value: number): AccountId => toHex<AccountId>(sha256(asciiBytes(`sealstone/chaos/register/${value}`)));

/** Genesis opens it, so it is the marker of 0 too. */
export const REGISTER = markerOf(0);

export const CONSISTENCY_GENESIS: GenesisHooks = {
  genesis: ({ scenario }) => scenario.workload.consistency && { spenders: [{ account: REGISTER }] },
};

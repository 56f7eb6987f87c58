/** ZK14: how versions 1 and 2 encode admissions, which have no operation or table there. No other file of the product knows this. */

import type { AccountId } from "../../../../types/ids.ts";

export interface Admission {
  readonly rollup: number;
  readonly owner: AccountId;
}

interface Opening {
  readonly rollup: number;
  readonly tag: string;
  readonly keyNonce: bigint;
}

/** The first version with the operation `admit` and the table `admissions`. */
export const ADMIT_VERSION = 3;

const ADMISSION_NONCE = 2n ** 128n - 1n;
const ROLLUP_OFFSET = 2 ** 31;

/** The `open` by which the operator admits. It stays valid in later versions. */
export const admissionAsOpening = ({ rollup, owner }: Admission): Opening => ({ rollup, tag: owner, keyNonce: ADMISSION_NONCE });

export const admissionInOpening = ({ rollup, tag, keyNonce }: Opening): Admission | undefined =>
  keyNonce === ADMISSION_NONCE ? { rollup, owner: tag as AccountId } : undefined;

/** The key of an admission in `owners`, where no wallet looks. */
export const ownersKeyOf = ({ rollup, owner }: Admission): Admission => ({ rollup: ROLLUP_OFFSET + rollup, owner });

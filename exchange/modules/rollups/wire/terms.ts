/** The limits of rollups (exchange/modules/rollups/SPEC.md). They decide result codes and roots, so validators and verifiers must agree on them. */

/** OR2: a batch takes at most so many inbox entries, and at most so many signed calls. */
export const BATCH_ENTRIES_MAX = 192;
export const CALL_BYTES = 256;
export const CALL_METHOD_BYTES_MAX = 32;
export const CALL_INPUT_BYTES_MAX = 114;
export const CALL_FUEL_MIN = 50_000;
export const CALL_FUEL_MAX = 10_000_000;
/** OR2: a rollup's bucket holds the fuel of so many ms. At the lowest rate that is one call with the most fuel. */
export const FUEL_BURST_MS = 10_000;
export const FUEL_PER_SECOND_MIN = 1_000_000;
/** OR2: a batch draws at least the fuel of so many ms. */
const BATCH_MS_MIN = 25;
/** OR3: an inbox entry pays `gasFee` for each so much fuel, or part of it. */
export const FUEL_PER_GAS = 500;

/** OR5: the keys that a program may touch in one call. */
export const CALL_KEYS_MAX = 12;
/** OR5: a witness, with the call and its proof before it. */
export const STEP_PROOF_BYTES_MAX = 48 * 1_024;
/** OR9: the witness of one key, at any depth. */
export const EXIT_PROOF_BYTES_MAX = 9 * 1_024;
/** OR9: the outbox entries whose payment one record notes. */
export const EXITS_PER_PAGE = 512;
/** The most claims, disputes, inbox entries or rollups in the response to a query. */
export const ROLLUP_LISTED_MAX = 256;

/** OR16: the deposit of a rollup's batch, or inbox entry, rises once it has half as many that are not freed. */
export const ROLLUP_RECORDS_MAX = 2 ** 21;

/** OR15: the leaves that a new rollup's tree may have for free. An inbox entry buys one more, and one for each LEAF_FUEL. */
export const FREE_LEAVES = 2 ** 20;
export const LEAF_FUEL = 500_000;

/** OR1: what `rollup create` chooses unless it is told otherwise. */
export const ROLLUP_DEFAULTS = { periodMs: 3_600_000, forceMs: 600_000, fuelPerSecond: 100_000_000 } as const;

/** OR2: what a batch whose entries declare so much fuel draws from the bucket. */
export const fuelDrawnBy = (declared: number, fuelPerSecond: number): number =>
  Math.max(declared, Math.ceil((fuelPerSecond * BATCH_MS_MIN) / 1_000));

/** OR7: what a challenger stakes against a claim. */
export const stakeOf = (bond: bigint): bigint => bond / 16n;

/** OR7: the step at which the claimant names the next root. */
export const midpointOf = ({ low, high }: { readonly low: number; readonly high: number }): number => low + Math.floor((high - low) / 2);

/** OR3: what an inbox entry costs in the fee asset, beside its deposit. */
export const inboxFeeOf = (fuel: number, prices: { readonly gasFee: bigint; readonly recordFee: bigint }): bigint =>
  prices.recordFee + BigInt(Math.ceil(fuel / FUEL_PER_GAS)) * prices.gasFee;

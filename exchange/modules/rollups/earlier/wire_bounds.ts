/** OR15: version 1 has no table `bounds`, so a rollup's sums of fuel begin at 2^96 times its free leaves. No sum reaches that bit. The
 *  rollups of version 1 keep this after an upgrade, since each of their inbox entries has such a sum too. */

const LEAVES_BIT = 96n;

export const firstFuelSumOf = (freeLeaves: number): bigint => BigInt(freeLeaves) << LEAVES_BIT;

/** 0 for a rollup whose state has no bound, and for one of a later version. */
export const earlierFreeLeavesOf = ({ queuedFuel }: { readonly queuedFuel: bigint }): number => Number(queuedFuel >> LEAVES_BIT);

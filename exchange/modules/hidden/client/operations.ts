/** Makes an owner's operations, with their notes and proofs, in scaled base units and lots. Nothing here checks that the account covers an
 *  operation: the chain refuses the proof of one that it does not. */

import { concatBytes, toHex } from "../../../../types/bytes.ts";
import type { HiddenInput } from "../api.ts";
import { encrypt } from "../crypto/commitments.ts";
import { openingsOf, SEED_BYTES } from "../crypto/notes.ts";
import { proveBand, proveOrder, proveWithdrawal } from "../crypto/prove.ts";
import { encodeScalar } from "../crypto/scalars.ts";
import type { BandEdges, BandStatement } from "../crypto/statements.ts";
import { changeOf, encodePositions, type TakenPosition } from "../wire/lists.ts";
import { type Band, edgesOf, type Factors } from "../wire/terms.ts";
import { ownedFields, randomBytes, type Wallet, withChange } from "./wallet.ts";

export interface Movement {
  readonly asset: "size" | "cash";
  readonly grains: number;
}

export const secretsOf = ({ held }: Wallet) => ({ held, randomness: randomBytes(32) });

export function bandEdgesOf(band: Band): BandEdges {
  const { low, high } = edgesOf(band);
  return { low: BigInt(low), high: BigInt(high) };
}

export function depositOf(wallet: Wallet, { asset, grains }: Movement): HiddenInput<"deposit"> {
  return { ...ownedFields(wallet, withChange(wallet.held, changeIn(asset, grains))), asset, grains };
}

/** An account with a band names a new one. */
export function withdrawalOf(wallet: Wallet, { asset, grains }: Movement, band: Band | undefined): HiddenInput<"withdraw"> {
  const { scope, account } = wallet;
  const change = changeIn(asset, -grains);
  if (band !== undefined) return { ...banded(wallet, { purpose: "withdrawal", change, band }), asset, grains };
  const proof = proveWithdrawal({ type: "withdrawal", scope, account, asset, amount: BigInt(grains) }, secretsOf(wallet));
  return { ...ownedFields(wallet, withChange(wallet.held, change)), asset, grains, centre: 0, lotValue: 0, rate: 0, proof };
}

export const closingOf = ({ scope, account, held }: Wallet): HiddenInput<"close"> => ({
  pool: scope.pool,
  version: account.version,
  sizeBlinding: toHex(encodeScalar(held.size.blinding)),
  cashBlinding: toHex(encodeScalar(held.cash.blinding)),
});

/** `lots` are those to buy at each price, then those to sell. */
export function orderOf(
  wallet: Wallet,
  given: { readonly auction: number; readonly buyCosts: readonly bigint[]; readonly lot: number; readonly lots: readonly number[] },
): HiddenInput<"order"> {
  const { scope, account } = wallet;
  const { auction, buyCosts, lots } = given;
  const seed = randomBytes(SEED_BYTES);
  const openings = openingsOf(lots, seed);
  const ciphertexts = concatBytes(openings.map((opening) => encrypt(scope.key, opening)));
  const statement = { type: "order", scope, account, auction, buyCosts, lotSize: BigInt(given.lot), ciphertexts } as const;
  const proof = proveOrder(statement, { ...secretsOf(wallet), lots: openings });
  return { ...ownedFields(wallet, wallet.held, { lots, seed }), auction, ciphertexts, proof };
}

export const renewalOf = (wallet: Wallet, band: Band): HiddenInput<"renew"> =>
  banded(wallet, { purpose: "renewal", change: { size: 0n, cash: 0n }, band });

export const takeoverOf = (wallet: Wallet, positions: readonly TakenPosition[], band: Band): HiddenInput<"take"> => ({
  ...banded(wallet, { purpose: "takeover", change: changeOf(positions), band }),
  positions: encodePositions(positions),
});

function banded(wallet: Wallet, { purpose, change, band }: Pick<BandStatement, "purpose" | "change"> & { readonly band: Band }) {
  const { scope, account, held } = wallet;
  const proof = proveBand({ type: "band", purpose, scope, account, change, edges: bandEdgesOf(band) }, secretsOf(wallet));
  return { ...ownedFields(wallet, withChange(held, change)), ...band, proof };
}

const changeIn = (asset: Movement["asset"], grains: number): Factors => ({ size: 0n, cash: 0n, [asset]: BigInt(grains) });

/** E44: who has ever been dealt a share of the sealing key, and whether the key may be dealt once more. Pure. Holds no secret.
 *
 *  A share follows from the chain and its holder's key file, so nobody can prove that it was erased. Each sharing of a key therefore opens it for as long
 *  as the key is in use. That includes the sharing of a handover that failed. */

import { toHex } from "../../../types/bytes.ts";
import type { KeygenValidator, Sharing } from "./interface.ts";

export interface KeyHolder {
  /** The holder's Ed25519 and sealing public keys, 64 bytes as hex. New keys make a new holder; a new data directory does not. */
  readonly id: string;
  /** The holder has left the validator set at some point, or one of its shares was revealed (KG7). */
  readonly isExposed: boolean;
}

/** The holders of several sharings of one key. */
export interface KeyHolders {
  /** Ascending by id. */
  readonly holders: readonly KeyHolder[];
  /** The size of the smallest sharing, which has the lowest threshold; 0 without a sharing. */
  readonly sharingSizeMin: number;
}

export const NO_KEY_HOLDERS: KeyHolders = { holders: [], sharingSizeMin: 0 };

/** Adds the holders of one more sharing; undefined adds none. */
export function withSharing(known: KeyHolders, sharing: Sharing | undefined): KeyHolders {
  if (sharing === undefined) return known;
  const exposure = new Map(known.holders.map(({ id, isExposed }) => [id, isExposed]));
  for (const [index, holder] of sharing.holders.entries()) {
    const id = idOf(holder);
    exposure.set(id, exposure.get(id) === true || sharing.revealed.some((each) => each === index));
  }
  const holders = [...exposure].map(([id, isExposed]) => ({ id, isExposed })).sort((left, right) => (left.id < right.id ? -1 : 1));
  const size = sharing.holders.length;
  return { holders, sharingSizeMin: known.sharingSizeMin === 0 ? size : Math.min(known.sharingSizeMin, size) };
}

/** Marks every holder that is not among these validators as exposed. */
export function withOthersExposed(known: KeyHolders, validators: readonly KeygenValidator[]): KeyHolders {
  const staying = new Set(validators.map(idOf));
  return { ...known, holders: known.holders.map(({ id, isExposed }) => ({ id, isExposed: isExposed || !staying.has(id) })) };
}

/** Does the next set need a fresh key? It does if more than f holders are exposed, and if these and the f of the next set reach a threshold. */
export function needsFreshKey(known: KeyHolders, next: readonly KeygenValidator[]): boolean {
  const exposed = withOthersExposed(known, next).holders.filter(({ isExposed }) => isExposed).length;
  const faults = faultsOf(known.sharingSizeMin);
  return exposed > faults || exposed + faultsOf(next.length) >= known.sharingSizeMin - faults;
}

const faultsOf = (count: number): number => Math.floor((count - 1) / 3);

const idOf = ({ ed25519PublicKey, sealingPublicKey }: KeygenValidator): string => ed25519PublicKey + toHex(sealingPublicKey);

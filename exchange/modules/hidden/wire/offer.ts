/** PM1: what the first party of a deal signs with its account's Ed25519 key. */

import { concatBytes, fromHex } from "../../../../types/bytes.ts";
import type { AccountId, ChainId } from "../../../../types/ids.ts";
import { TAGS } from "../../../../types/votes/signing.ts";
import type { HiddenInput } from "../api.ts";
import { encodeIntegers } from "./lists.ts";

/** All of a deal but the second party's band and note, the signature and the proofs. `version` is that of `second`. */
export type Offer = Omit<HiddenInput<"deal">, "note" | "centre" | "lotValue" | "rate" | "signature" | "proof"> & {
  readonly second: AccountId;
};

export function offerSigningBytes(chainId: ChainId, offer: Offer): Uint8Array {
  const { pool, firstVersion, version, firstCentre, firstLotValue, firstRate, expiresAtMs, size, firstNote } = offer;
  const integers = encodeIntegers([pool, firstVersion, version, firstCentre, firstLotValue, firstRate, expiresAtMs, size.length]);
  return concatBytes([
    TAGS.hiddenOffer,
    ...[chainId, offer.first, offer.second, offer.cash].map((hex) => fromHex(hex)),
    integers,
    size,
    firstNote,
  ]);
}

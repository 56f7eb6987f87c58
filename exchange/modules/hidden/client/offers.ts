/** PM10 An offer is the first party's half of a deal, with the secrets that the second needs for its own half. It goes from one to the
 *  other outside the chain, and whoever reads it knows the deal. */

import { verifyEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountId, ChainId } from "../../../../types/ids.ts";
import { type Infer, t } from "../../../../types/schema/index.ts";
import type { HiddenInput } from "../api.ts";
import { commit, encrypt, type Opening } from "../crypto/commitments.ts";
import { openingsOf, SEED_BYTES } from "../crypto/notes.ts";
import { type Holdings, proveDealSide, proveDealSize } from "../crypto/prove.ts";
import { type DealSide, type DealTerms, HIDDEN_BYTES } from "../crypto/statements.ts";
import { verifyStatement } from "../crypto/verify.ts";
import { offerSigningBytes } from "../wire/offer.ts";
import { type Band, NOTE_BYTES, POSITION_LOTS_LIMIT } from "../wire/terms.ts";
import { bandEdgesOf, secretsOf } from "./operations.ts";
import type { StoredMember } from "./views.ts";
import { addOpenings, ownedFields, randomBytes, type Wallet } from "./wallet.ts";

/** The first party buys `lots`, or sells if they are negative, and pays `value` scaled base units for each. `version` is that of
 *  `second`. */
export const offerSchema = t.object({
  chainId: t.hash,
  pool: t.u32,
  first: t.account,
  second: t.account,
  lots: t.integer(1 - POSITION_LOTS_LIMIT, POSITION_LOTS_LIMIT - 1),
  value: t.u64,
  expiresAtMs: t.u64,
  version: t.u64,
  firstVersion: t.u64,
  firstCentre: t.u64,
  firstLotValue: t.u64,
  firstRate: t.u8,
  seed: t.hash,
  firstNote: t.bytes(NOTE_BYTES),
  signature: t.bytes(64),
  proof: t.bytes(HIDDEN_BYTES.ciphertextProof + HIDDEN_BYTES.bandProof),
});

export type Offer = Infer<typeof offerSchema>;
type Proposal = Pick<Offer, "second" | "version" | "lots" | "value" | "expiresAtMs">;

/** Returns the offer without its signature, and the bytes to sign. */
export function proposeDeal(wallet: Wallet, proposal: Proposal, band: Band): { offer: Omit<Offer, "signature">; message: Uint8Array } {
  const { scope, owner, account } = wallet;
  const agreed = { ...proposal, first: owner, firstVersion: account.version, seed: toHex(randomBytes(SEED_BYTES)) };
  const { terms, moved } = termsOf(wallet, agreed);
  const proof = concatBytes([
    proveDealSize(terms, { size: moved.size, randomness: randomBytes(32) }),
    proveDealSide(terms, { ...secretsOf(wallet), ...moved, role: "first", side: sideOf(account, band) }),
  ]);
  const firstNote = ownedFields(wallet, afterDeal(wallet.held, moved, 1n)).note;
  const own = { firstCentre: band.centre, firstLotValue: band.lotValue, firstRate: band.rate, firstNote, proof };
  const offer = { ...agreed, ...own, chainId: scope.chainId, pool: scope.pool };
  return { offer, message: signedBytesOf(offer, terms) };
}

/** Returns undefined if the offer's signature or proof is false. `key` signs for the first party (AK11); default: its id. */
export function completeDeal(
  wallet: Wallet,
  { offer, first, key }: { readonly offer: Offer; readonly first: Pick<StoredMember, "size" | "cash">; readonly key?: AccountId },
  band: Band,
): HiddenInput<"deal"> | undefined {
  const { terms } = termsOf(wallet, offer);
  if (!verifyEd25519(fromHex(key ?? offer.first), signedBytesOf(offer, terms), offer.signature)) return undefined;
  const firstBand = { centre: offer.firstCentre, lotValue: offer.firstLotValue, rate: offer.firstRate };
  const sides = {
    first: sideOf({ size: fromHex(first.size), cash: fromHex(first.cash) }, firstBand),
    second: sideOf(wallet.account, band),
  };
  const input = acceptOffer(wallet, offer, band);
  return verifyStatement({ type: "deal", terms, ...sides }, input.proof) ? input : undefined;
}

/** Adds the second party's half, and checks nothing. */
export function acceptOffer(wallet: Wallet, offer: Offer, band: Band): HiddenInput<"deal"> {
  const { terms, moved } = termsOf(wallet, offer);
  const side = sideOf(wallet.account, band);
  const proof = concatBytes([offer.proof, proveDealSide(terms, { ...secretsOf(wallet), ...moved, role: "second", side })]);
  const own = ownedFields(wallet, afterDeal(wallet.held, moved, -1n));
  return { ...publicFieldsOf(offer, terms), ...own, ...band, signature: offer.signature, proof };
}

function termsOf(
  { scope }: Wallet,
  agreed: Proposal & Pick<Offer, "first" | "firstVersion" | "seed">,
): { terms: DealTerms; moved: Holdings } {
  const { lots, value, expiresAtMs } = agreed;
  const [size, cash] = openingsOf([lots, -BigInt(lots) * BigInt(value)], fromHex(agreed.seed)) as [Opening, Opening];
  const parties = {
    first: { owner: agreed.first, version: agreed.firstVersion },
    second: { owner: agreed.second, version: agreed.version },
  };
  return {
    terms: { scope, ...parties, size: encrypt(scope.key, size), cash: commit(scope.key, cash), expiresAtMs },
    moved: { size, cash },
  };
}

/** What the chain gets of an offer: never `lots`, `value` or `seed`. */
function publicFieldsOf(offer: Omit<Offer, "signature">, { size, cash }: DealTerms) {
  const { pool, version, first, firstVersion, firstNote, firstCentre, firstLotValue, firstRate, expiresAtMs } = offer;
  return { pool, version, first, firstVersion, firstNote, firstCentre, firstLotValue, firstRate, expiresAtMs, size, cash: toHex(cash) };
}

const signedBytesOf = (offer: Omit<Offer, "signature">, terms: DealTerms): Uint8Array =>
  offerSigningBytes(terms.scope.chainId as ChainId, { ...publicFieldsOf(offer, terms), second: offer.second as AccountId });

const sideOf = ({ size, cash }: Pick<DealSide, "size" | "cash">, band: Band): DealSide => ({ size, cash, edges: bandEdgesOf(band) });

const afterDeal = (held: Holdings, moved: Holdings, factor: bigint): Holdings => ({
  size: addOpenings(held.size, [{ opening: moved.size, factor }]),
  cash: addOpenings(held.cash, [{ opening: moved.cash, factor }]),
});

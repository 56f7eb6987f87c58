/** Validates peers' snapshot offers against what a quorum has certified (E27). A commit certificate over a header proves the state root
 *  that it names. If no root covers the DKG state, more than a third of the validators must report the same one, so that one of them is
 *  honest. */

import type { Application, ChunkName, SnapshotPlan } from "../../../types/application.ts";
import { concatBytes, toHex } from "../../../types/bytes.ts";
import { type BlockHash, Height, type ValidatorIndex } from "../../../types/ids.ts";
import { isCommon } from "../../../types/sync/common_heights.ts";
import type { SyncResponse } from "../../../types/sync/sync.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import type { HashedHeader } from "../blocks/catch_up_state.ts";
import { validatePage } from "../blocks/header_flow.ts";
import type { LoadedSnapshot } from "./interface.ts";

export interface Offer {
  readonly snapshot: LoadedSnapshot;
  readonly plan: SnapshotPlan;
  readonly certificate: Certificate;
  /** Descending from the certified block to the one that names the snapshot. */
  readonly headers: readonly HashedHeader[];
  /** The block before the one that names the snapshot. */
  readonly last: BlockHash;
  readonly lastHeight: Height;
}

export interface OfferRules {
  readonly planOf: Application["planOf"];
  readonly isFinalityProven: (certificate: Certificate) => boolean;
  readonly commonHeightsApart: number;
}

type Offered = Extract<SyncResponse, { readonly type: "snapshot" }>;

/** Returns undefined if the offer proves nothing. */
export function validateOffer({ headers, certificate, manifest: pieces }: Offered, rules: OfferRules): Offer | undefined {
  const [naming] = headers;
  const [keygen, ...manifestChunks] = pieces;
  if (naming === undefined || certificate === undefined || keygen?.length !== 32) return undefined;
  const { executedHeight: height, executedRoot: root, parentHash: last } = naming;
  const { ballot } = certificate;
  const page = validatePage(headers, ballot.blockHash);
  if (page === undefined || !isCommon(height, rules.commonHeightsApart) || height >= naming.height) return undefined;
  if (ballot.height !== headers.at(-1)?.height || !rules.isFinalityProven(certificate)) return undefined;
  const manifest = concatBytes(manifestChunks);
  const plan = rules.planOf(manifest, root);
  if (plan === undefined) return undefined;
  return {
    snapshot: { height, root, manifest, names: plan.names, keygenName: toHex<ChunkName>(keygen) },
    plan,
    certificate,
    headers: page,
    last,
    lastHeight: Height.previous(naming.height),
  };
}

/** Tracks which validator vouches for which DKG state. Only each validator's latest claim is kept. */
export function createVouchers(wanted: number): { add(offer: Offer, validator: ValidatorIndex | undefined): boolean } {
  const vouched = new Map<ValidatorIndex, string>();
  return {
    /** Returns true once enough validators vouch for it. */
    add({ snapshot: { height, keygenName } }, validator) {
      const name = `${height} ${keygenName}`;
      if (validator !== undefined) vouched.set(validator, name);
      return [...vouched.values()].filter((other) => other === name).length >= wanted;
    },
  };
}

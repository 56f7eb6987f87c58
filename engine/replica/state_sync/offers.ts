/** E27: snapshots that peers offer, judged by what a quorum has certified. A CC over a header proves the state root that it names. The state of key generation is
 *  under no root: there more than a third of the validators have to say the same, so that an honest one is among them. */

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
  readonly isCertificateValid: (certificate: Certificate) => boolean;
  readonly commonHeightsApart: number;
}

type Offered = Extract<SyncResponse, { readonly type: "snapshot" }>;

/** Undefined: it proves nothing. */
export function validateOffer({ headers, certificate, manifest: pieces }: Offered, rules: OfferRules): Offer | undefined {
  const [naming] = headers;
  const [keygen, ...manifestPieces] = pieces;
  if (naming === undefined || certificate === undefined || keygen?.length !== 32) return undefined;
  const { executedHeight: height, executedRoot: root, parentHash: last } = naming;
  const { ballot } = certificate;
  const page = validatePage(headers, ballot.blockHash);
  if (page === undefined || !isCommon(height, rules.commonHeightsApart) || height >= naming.height) return undefined;
  if (ballot.kind !== "commit" || ballot.height !== headers.at(-1)?.height || !rules.isCertificateValid(certificate)) return undefined;
  const manifest = concatBytes(manifestPieces);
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

/** Who vouches for which state of key generation. Only the last word of each validator is kept. */
export function createVouchers(wanted: number): { add(offer: Offer, validator: ValidatorIndex | undefined): boolean } {
  const vouched = new Map<ValidatorIndex, string>();
  return {
    /** True when enough do. */
    add({ snapshot: { height, keygenName } }, validator) {
      const name = `${height} ${keygenName}`;
      if (validator !== undefined) vouched.set(validator, name);
      return [...vouched.values()].filter((other) => other === name).length >= wanted;
    },
  };
}

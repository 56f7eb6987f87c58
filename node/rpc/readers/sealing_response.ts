/** A node's response about sealing: the live key with a proof for clients, or a description of the DKG's progress.
 *
 *  The proof is a final header that names the key, and a commit certificate for that same header. It is found once per epoch and cached. */

import type { Replica } from "../../../engine/replica/interface.ts";
import { NO_KEY } from "../../../engine/replica/sealing/sealing.ts";
import type { KeygenStatus } from "../../../engine/sealing/keygen/interface.ts";
import type { Store } from "../../../storage/interface.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import { Height } from "../../../types/ids.ts";
import type { SealingKey } from "../../../types/sealing/sealing.ts";
import type { Certificate } from "../../../types/votes/vote.ts";

export type SealingAnswer =
  | { readonly type: "off" }
  /** `detail` is a message that says who has to act. */
  | { readonly type: "generating"; readonly detail: string; readonly keygen: KeygenStatus }
  | {
      readonly type: "live";
      readonly key: SealingKey;
      readonly suite: number;
      readonly activationHeight: Height;
      readonly header: BlockHeader;
      readonly certificate: Certificate;
    };

interface Proof {
  readonly key: SealingKey;
  readonly header: BlockHeader;
  readonly certificate: Certificate;
}

/** The number of final heights searched for a header with its own certificate. */
const HEIGHTS_SEARCHED_MAX = 256;

export function createSealingResponse(parts: {
  readonly replica: Pick<Replica, "sealingKey" | "status">;
  readonly store: Pick<Store, "finalHeight" | "finality" | "blockAt">;
  /** Number of the suite that genesis names. */
  readonly suite: number;
}): () => SealingAnswer {
  const { replica, store, suite } = parts;
  let proof: Proof | undefined;

  function findProof(key: SealingKey): Proof | undefined {
    const lowest = Math.max(1, store.finalHeight - HEIGHTS_SEARCHED_MAX + 1);
    for (let height = Number(store.finalHeight); height >= lowest; height--) {
      const finality = store.finality(Height.of(height));
      if (finality === undefined || finality.certificate.ballot.blockHash !== finality.blockHash) continue;
      // FF14: one proof serves all clients.
      if (finality.certificate.ballot.kind !== "commit") continue;
      const header = store.blockAt(Height.of(height))?.header;
      // E3: headers around the end of an epoch name no key, but older ones do.
      if (header?.keyId === NO_KEY) continue;
      if (header?.keyId !== key.keyId) return undefined;
      return { key, header, certificate: finality.certificate };
    }
    return undefined;
  }

  return () => {
    const { sealing } = replica.status;
    if (sealing === undefined) return { type: "off" };
    const { keygen } = sealing;
    const live = replica.sealingKey;
    if (live === undefined) return { type: "generating", detail: describeKeygen(keygen), keygen };
    // E17: clients get the values that the key id was derived from.
    const { activationHeight, handed } = live;
    const key = handed?.origin ?? live.key;
    if (proof?.key.keyId !== key.keyId) proof = findProof(key);
    else if (handed !== undefined && proof.header.epoch < handed.epoch) proof = findProof(key) ?? proof;
    if (proof === undefined)
      return { type: "generating", detail: "the key is made; the first final block that names it is awaited", keygen };
    return { type: "live", key, suite, activationHeight, header: proof.header, certificate: proof.certificate };
  };
}

/** Describes the progress of the DKG, and which validators it waits for. */
export function describeKeygen({
  phase,
  round,
  deals,
  dealsNeeded,
  answers,
  answersNeeded,
  missing,
  revealed,
  ownShare,
  handover,
}: KeygenStatus): string {
  if (phase === "live" && handover !== undefined) return describeHandover(handover);
  const attempt = round === 0 ? "" : ` (round ${round + 1})`;
  const whom = missing.length === 0 ? "" : `; waiting for ${missing.map((index) => `v${index}`).join(", ")}`;
  switch (phase) {
    case "dealing":
      return `making the sealing key${attempt}: ${deals} deals are final, ${dealsNeeded} are needed${whom}`;
    case "answering":
      return `making the sealing key${attempt}: ${answers} validators have checked their shares, ${answersNeeded} are needed${whom}`;
    case "revealing": {
      const away = revealed.map((index) => `v${index}`).join(", ");
      return `making the sealing key${attempt}: dealers show what they dealt to ${away}, who did not answer in time${whom}`;
    }
    case "live":
      return ownShare === "lost"
        ? "the sealing key is live; this validator has no share of it and opens nothing"
        : "the sealing key is live";
  }
}

/** E17: describes the progress of resharing the key to the next validator set. */
function describeHandover({ phase, deals, dealsNeeded, missing }: KeygenStatus): string {
  const progress = {
    dealing: `${deals} deals are final, ${dealsNeeded} are needed`,
    answering: `${missing.length} of them have not checked their shares yet`,
    revealing: "dealers show what they dealt to those who did not answer in time",
    live: "they have their shares, and sealed transactions wait until their epoch begins",
  }[phase];
  return `the sealing key is live and is being handed to the next validators: ${progress}`;
}

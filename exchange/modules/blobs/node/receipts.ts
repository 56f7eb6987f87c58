/** Signs a holder's receipts, with the node's own key or by its remote signer (RS1). */

import type { OwnValidator } from "../../../../node/modules/service.ts";
import type { ChainId } from "../../../../types/ids.ts";
import { blobSigningBytes, encodeAnnouncement } from "../wire/announcement.ts";
import type { ReceiptSigner } from "./holder.ts";

export function receiptSignerOf({ ed25519PublicKey, signBls, remoteSigner }: OwnValidator, chainId: ChainId): ReceiptSigner {
  return {
    ed25519PublicKey,
    get isActive() {
      return remoteSigner?.isActive ?? true;
    },
    sign(blob, done) {
      if (signBls !== undefined) return done(signBls(blobSigningBytes(chainId, blob)));
      void remoteSigner?.sign({ kind: "blob", announcement: encodeAnnouncement(blob) }).then((signature) => done(signature ?? "busy"));
    },
  };
}

/** CF21 A user's clients record nothing, so the auditor decrypts their transactions itself, with the key shares in the trace. */

import { bytesEqual } from "../../types/bytes.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { decodeContent } from "../../types/sealing/envelope.ts";
import type { SealingBackend, SealingKey } from "../../types/sealing/sealing.ts";
import type { TraceEvent } from "../trace/events.ts";
import type { ReadEnvelope } from "./envelope_bytes.ts";
import type { SealedTruth, SealedTruths } from "./sealed_truths.ts";

export interface OutsideTruths extends SealedTruths {
  observe(event: TraceEvent): void;
}

export function withOutsideTruths(told: SealedTruths, suite: SealingBackend): OutsideTruths {
  /** By key id: the key, and its secret shares by their index. */
  const keys = new Map<string, { readonly key: SealingKey; readonly secrets: Map<number, Uint8Array> }>();

  function decrypt({ keyId, label, sealed }: ReadEnvelope): SealedTruth | undefined {
    const { key, secrets } = keys.get(keyId) ?? {};
    if (key === undefined || secrets === undefined || secrets.size < key.threshold) return undefined;
    const part = { publicKey: key.publicKey, label, sealed };
    if (!suite.check(part)) return undefined;
    const shares = [...secrets]
      .slice(0, key.threshold)
      .map(([index, secret]) => ({ validator: ValidatorIndex.of(index), share: suite.shareOf(secret, sealed) }));
    const seed = suite.combine({ shares, label, sealed });
    if (seed === undefined || !suite.isSeedOf({ ...part, seed })) return { type: "content", content: "badSeed", seed: undefined };
    const opened = suite.open({ ...part, seed });
    const content = opened.ok ? (decodeContent(opened.message)?.operations ?? "contentMalformed") : opened.reason;
    return { type: "content", content, seed };
  }

  return {
    tell: told.tell,
    forget: told.forget,
    of: (hash, envelope) => told.of(hash) ?? (envelope && decrypt(envelope)),
    observe(event) {
      if (event.type !== "keyLive" || event.secretShare === undefined) return;
      const { key, secretShare } = event;
      const shareKey = suite.publicKeyOf(secretShare);
      const index = key.shareKeys.findIndex((each) => bytesEqual(each, shareKey));
      const secrets = keys.get(key.keyId)?.secrets ?? new Map<number, Uint8Array>();
      if (index >= 0) keys.set(key.keyId, { key, secrets: secrets.set(index, secretShare) });
    },
  };
}

/** `GET /v1/sealing`: the key to seal to, with the header that names it and the commit certificate over that header, so that a client
 *  need not trust this node. While the validators generate the key, it responds 503 with their progress. */

import { blockHeaderCodec } from "../../../types/blocks/block.ts";
import type { ResponseOf } from "../../../types/rpc/route.ts";
import { keyPending, sealingRoute } from "../../../types/rpc/sealing.ts";
import type { sealingStatus } from "../../../types/rpc/status.ts";
import type { Infer } from "../../../types/schema/index.ts";
import { certificateCodec } from "../../../types/votes/vote.ts";
import type { NodeCore } from "../core.ts";
import { failureResponse, notFound } from "../http/errors.ts";
import type { ServedRoute } from "../http/serve.ts";
import { servePolled } from "../http/serve_polled.ts";
import { describeKeygen, type SealingAnswer } from "../readers/sealing_response.ts";

export const sealingRoutes = (core: NodeCore): ServedRoute[] => [
  servePolled(core, sealingRoute, (_, context) => {
    const answer = core.sealing();
    switch (answer.type) {
      case "off":
        return failureResponse(notFound("this chain takes no sealed transactions", "send an open transaction"));
      case "generating":
        return context.json(keyPending.write(progressOf(answer)) as object, 503, { "retry-after": "1" });
      case "live":
        return keyOf(answer);
      default:
        return answer satisfies never;
    }
  }),
];

function progressOf({ detail, keygen }: Extract<SealingAnswer, { type: "generating" }>): Infer<typeof keyPending> {
  const { phase, round, missing } = keygen;
  const advice = "ask again in a moment, or send an open transaction";
  const error = { code: "noSealingKey", message: detail, canRetry: true, advice };
  return { status: "generating", detail, phase, round, missing, error };
}

function keyOf(answer: Extract<SealingAnswer, { type: "live" }>): ResponseOf<typeof sealingRoute> {
  const { key, suite, activationHeight, header, certificate } = answer;
  return {
    status: "live",
    keyId: key.keyId,
    suite,
    threshold: key.threshold,
    publicKey: key.publicKey,
    shareKeys: key.shareKeys,
    activationHeight,
    header: blockHeaderCodec.encode(header),
    certificate: certificateCodec.encode(certificate),
  };
}

/** The part of `/v1/status` that is about sealed transactions; null on a chain without them. */
export function sealingStatusOf(core: NodeCore): Infer<typeof sealingStatus> | null {
  const { sealing } = core.replica;
  if (sealing === undefined) return null;
  const { keygen, keyId, waiting, waitingBytes, openings } = sealing;
  const answer = core.sealing();
  const final = openings.filter(({ isFinal }) => isFinal);
  return {
    phase: keygen.phase,
    detail: answer.type === "generating" ? answer.detail : describeKeygen(keygen),
    isKeyProven: answer.type === "live",
    round: keygen.round,
    missing: keygen.missing,
    barred: keygen.barred,
    revealed: keygen.revealed,
    isWhole: keygen.isWhole,
    ownShare: keygen.ownShare,
    keyId,
    pool: { transactions: waiting, bytes: waitingBytes },
    unopenedBlocks: final.length,
    unopened: final.map(({ height, positionCount, openedCount, waitingFor }) => ({ height, positionCount, openedCount, waitingFor })),
    finality: core.sealedFinality,
    opening: core.opening,
  };
}

/** The route that gives the key of the encrypted mempool, with the certified header that proves it. */

import { VALIDATORS_MAX } from "../limits.ts";
import { t } from "../schema/index.ts";
import { type KeyId, SEALING_SIZES } from "../sealing/sealing.ts";
import { defineRoute } from "./route.ts";
import { count, encodedCertificate, encodedHeader, failure, height, validators } from "./values.ts";

const point = t.hex(SEALING_SIZES.point);

/** Also an error body, for clients that treat every 503 as one. */
export const keyPending = t.object({
  status: t.literal("generating"),
  detail: t.string,
  phase: t.string,
  round: count,
  missing: validators,
  ...failure.shape,
});

export const sealingRoute = defineRoute({
  method: "GET",
  path: "/v1/sealing",
  summary: "The key that transactions are sealed to",
  response: t
    .object({
      status: t.literal("live"),
      keyId: t.id<KeyId>(),
      suite: count,
      threshold: count.describe("shares that are needed to decrypt"),
      publicKey: point,
      shareKeys: t.list(point, VALIDATORS_MAX).describe("one for each validator"),
      activationHeight: height,
      header: encodedHeader.describe("encoded header that names the key"),
      certificate: encodedCertificate,
    })
    .named("SealingKey"),
  otherResponses: { 503: { description: "the validators are still generating the key", schema: keyPending } },
  errors: { notFound: "the chain takes no sealed transactions" },
});

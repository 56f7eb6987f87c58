/** `GET /v1/beaten/:epoch/:view`: the proof that this validator stored before it kept another block than that of its fast vote (FF6). */

import { beatenRoute } from "../../../types/rpc/beaten.ts";
import { noFcProofCodec, signersAgainst } from "../../../types/votes/no_fc_proof.ts";
import { ask } from "../../threads/ask.ts";
import type { NodeCore } from "../core.ts";
import { failureResponse, notFound } from "../http/errors.ts";
import { type ServedRoute, serve } from "../http/serve.ts";

const HINT = "only a validator that cast a fast vote for one block and then kept another has one; ask that validator's own node";

export const serveBeaten = (core: NodeCore): ServedRoute =>
  serve(beatenRoute, async ({ epoch, view }) => {
    const proof = await ask(core, "beatenProof", epoch, view);
    if (proof === undefined)
      return failureResponse(notFound(`this node has no proof that its block of view ${view} in epoch ${epoch} was beaten`, HINT));
    const { height, blockHash } = proof.ballot;
    return { height, blockHash, against: signersAgainst(proof), proof: noFcProofCodec.encode(proof) };
  });

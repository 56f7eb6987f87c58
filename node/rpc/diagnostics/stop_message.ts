/** Explains why this validator has stopped signing, and how to recover (R17), for the log and the RPC. */

import type { ReplicaStatus } from "../../../engine/replica/interface.ts";
import type { SigningStop } from "../../../types/votes/signing_stop.ts";

const SIGNED: Readonly<Record<Exclude<SigningStop["kind"], "store">, string>> = {
  vote: "a vote",
  commit: "a commit vote",
  timeout: "a timeout",
  fastVote: "a fast vote",
  keep: "a keep",
  proposal: "a proposal",
};

/** `lease` is undefined with local keys. */
type StopView = Pick<ReplicaStatus, "stop" | "resumesAbove" | "isResuming"> & { readonly lease?: ReplicaStatus["lease"] };

export function stopMessage({ stop, resumesAbove, isResuming, lease }: StopView): string {
  if (lease !== undefined) return signerStopMessage(stop);
  const reason = reasonOf(stop);
  if (resumesAbove !== undefined) return `${reason}; it follows, and signs again when the chain is final beyond view ${resumesAbove}`;
  if (isResuming)
    return `${reason}; it follows, and waits until validators that are a quorum without it have reported their views: all that are offline must come back`;
  return (
    `${reason}; it follows and signs nothing. It is the operator's move: make sure that no other process has this key. ` +
    "On a chain with members, let this one catch up and run `sealstone validator rotate`, with the owner's key. " +
    "On others, stop this one, and either put the newest data directory back, or start it once with --resume-signing"
  );
}

/** RS6: the stop is the signer's, and holds for both of its nodes. */
function signerStopMessage(stop: SigningStop | undefined): string {
  const lack = stop === undefined || stop.kind === "store" ? "what this key has signed" : `${SIGNED[stop.kind]} of view ${stop.view}`;
  return (
    `the signer has stopped signing, because its record lacks ${lack}. It is the operator's move: make sure that nothing else has this key. ` +
    "Then run `sealstone validator rotate` on a chain with members, or else `sealstone signer resume`"
  );
}

function reasonOf(stop: SigningStop | undefined): string {
  if (stop === undefined || stop.kind === "store")
    return "this validator's data directory was emptied or is an old copy, and its key has signed since";
  const what = `${SIGNED[stop.kind]} of view ${stop.view}`;
  return `this validator's key signed ${what}, which its own records do not know: the data directory was emptied or is an old copy, or another process uses the key`;
}

/** The sign beside what was checked: verified, not proven yet, or false. False is what the validators cannot have signed, and turns red. */

import { Icon } from "../look/icon.tsx";
import type { Verdict } from "./questions.ts";

type Reason = Extract<Verdict<unknown>, { readonly ok: false }>["reason"];

/** What honest nodes say, too. */
const NOT_YET = {
  unanswered: "not checked: the node does not answer",
  notCertified: "not proven yet: the next blocks bring the proof",
  notFinal: "not final yet",
  stale: "not proven: all that the node shows is old",
  checkpointNeeded: "not proven: the validators have changed since",
  noProof: "the word of this node: it has no proof",
  otherOwner: "not proven to be yours: the trade is of another subaccount, or of one that was closed",
  retiredSet: "not proven: its validators have left long ago",
  inBundle: "the word of this node: no header names what is in a bundle",
} satisfies Partial<Record<Reason, string>>;

const FALSE: Readonly<Record<Exclude<Reason, keyof typeof NOT_YET>, string>> = {
  otherChain: "this node shows another chain",
  otherBody: "these are not the transactions of the block",
  notCommit: "its certificate does not say that the block is final",
  otherBlock: "its certificate is over another block",
  wrongEpoch: "its certificate is of other validators",
  noQuorum: "too few validators have signed",
  badSignature: "the validators' signature does not hold",
  malformedHeader: "the header cannot be read",
  malformedCertificate: "the certificate cannot be read",
  malformedProof: "the proof cannot be read",
  wrongRoot: "the record is not in the state that the validators certified",
  wrongKey: "the record is of another account",
  notAdjacent: "the proof does not show that there is no account",
  malformedBoundary: "it cannot show how the validators have changed",
  otherCheckpoint: "its validators are others than those that are known",
  wrongSubaccount: "the proof is of another subaccount",
  otherEvent: "what is proven is not what the node told",
  incomplete: "the proof leaves something out",
};

/** What was proven has to be what stands on the page. */
export function asShown<Value>(
  checked: Verdict<Value> | undefined,
  isShown: (proven: Extract<Verdict<Value>, { readonly ok: true }>) => boolean,
): Verdict<Value> | undefined {
  return checked?.ok !== true || isShown(checked) ? checked : { ok: false, reason: "otherEvent" };
}

export function Seal({ checked, what }: { readonly checked: Verdict<unknown> | undefined; readonly what: string }) {
  if (checked === undefined) return <span class="seal open">checking…</span>;
  if (checked.ok) {
    return (
      <span
        class="seal proven"
        title={`${what}: more than two thirds of the validators have signed it, as this browser has checked itself`}
      >
        <Icon name="proven" /> verified in your browser
      </span>
    );
  }
  const later = (NOT_YET as Partial<Record<Reason, string>>)[checked.reason];
  if (later !== undefined) return <span class="seal open">{later}</span>;
  return (
    <strong class="seal false" role="alert">
      <Icon name="false" /> The node lies: {FALSE[checked.reason as keyof typeof FALSE]}
    </strong>
  );
}

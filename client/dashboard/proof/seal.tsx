/** The badge that shows a verification result: verified, not proven yet, or invalid. Data that the validators cannot have signed is
 *  invalid, and shown in red. */

import { Icon } from "../look/icon.tsx";
import type { Verdict } from "./questions.ts";

type Reason = Extract<Verdict<unknown>, { readonly ok: false }>["reason"];

/** Results that an honest node can cause too. */
const NOT_YET = {
  unanswered: "not checked: the node does not respond",
  notCertified: "not proven yet: the next blocks bring the proof",
  changed: "not proven: it has changed since",
  notFinal: "not final yet",
  behind: "not proven yet: the node is behind",
  stale: "not proven: the node's data is stale",
  checkpointNeeded: "not proven: the validators have changed since",
  noProof: "unverified: it has no proof",
  otherOwner: "not proven to be yours: the trade is of another subaccount, or of one that was closed",
  retiredSet: "not proven: its validator set retired too long ago",
  inBundle: "unverified: no header commits to a bundle's transactions",
} satisfies Partial<Record<Reason, string>>;

const FALSE: Readonly<Record<Exclude<Reason, keyof typeof NOT_YET>, string>> = {
  otherChain: "this node shows another chain",
  otherBody: "these are not the transactions of the block",
  notCommit: "its certificate makes nothing final",
  otherBlock: "its certificate is for another block",
  wrongEpoch: "its certificate is from another validator set",
  noQuorum: "too few validators have signed",
  badSignature: "the validators' signature is invalid",
  malformedHeader: "the header cannot be read",
  malformedCertificate: "the certificate cannot be read",
  malformedProof: "the proof cannot be read",
  wrongRoot: "the record is not in the state that the validators certified",
  wrongKey: "the proof is for another key",
  notAdjacent: "the proof does not show that the key is absent",
  malformedBoundary: "it cannot prove the changes of the validator set",
  otherCheckpoint: "its validator set differs from the trusted one",
  wrongSubaccount: "the proof is for another subaccount",
  otherEvent: "the proven data differs from what the node reported",
  incomplete: "the proof is incomplete",
};

/** Fails a successful verification if the proven value differs from the displayed one. */
export function asShown<Value>(
  checked: Verdict<Value> | undefined,
  isShown: (proven: Extract<Verdict<Value>, { readonly ok: true }>) => boolean,
): Verdict<Value> | undefined {
  return checked?.ok !== true || isShown(checked) ? checked : { ok: false, reason: "otherEvent" };
}

interface SealProps {
  readonly checked: Verdict<unknown> | undefined;
  readonly what: string;
  /** For a table's cell: the details are left to the tooltip. */
  readonly isShort?: boolean;
}

export function Seal({ checked, what, isShort }: SealProps) {
  if (checked === undefined) return <span class="seal open">checking…</span>;
  if (checked.ok) {
    return (
      <span class="seal proven" title={`${what}: more than two thirds of the validators have signed it; this browser has verified that`}>
        <Icon name="proven" /> {isShort ? "verified" : "verified in your browser"}
      </span>
    );
  }
  const later = (NOT_YET as Partial<Record<Reason, string>>)[checked.reason];
  if (later !== undefined)
    return (
      <span class="seal open" title={later}>
        {isShort ? later.split(":")[0] : later}
      </span>
    );
  return (
    <strong class="seal false" role="alert">
      <Icon name="false" /> Invalid data from this node: {FALSE[checked.reason as keyof typeof FALSE]}
    </strong>
  );
}

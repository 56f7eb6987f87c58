/** The status of a bundle as the RPC shows it: result codes get their names, and each reason gets a message. */

import type { BundleId, BundleStatus, NotIncludedReason, OperationFailure, TransactionFailure } from "../../../engine/builder/bundle.ts";
import type { bundleRoute, notIncludedReason } from "../../../types/rpc/bundles.ts";
import type { ResponseOf } from "../../../types/rpc/route.ts";
import type { Infer } from "../../../types/schema/index.ts";

/** The application's names of its result codes. */
export type DescribeCode = (code: number) => string;

export function describeBundleStatus(id: BundleId, status: BundleStatus, describeCode: DescribeCode): ResponseOf<typeof bundleRoute> {
  switch (status.type) {
    case "pending":
      return { id, status: "pending", last: status.last && describeReason(status.last, describeCode) };
    case "offered":
      return { id, status: "offered", height: status.height, sequence: status.sequence, value: status.value };
    case "included":
      return { id, status: "included", height: status.height, blockHash: status.blockHash, group: status.group };
    case "notIncluded":
      return { id, status: "notIncluded", reason: describeReason(status.reason, describeCode) };
    default:
      return status satisfies never;
  }
}

function describeReason(reason: NotIncludedReason, describeCode: DescribeCode): Infer<typeof notIncludedReason> {
  const message = messageFor(reason, describeCode);
  if (reason.type === "simulationFailed" || reason.type === "executionFailed") {
    const operations = reason.operations.map((each) => ({ ...each, codeName: describeCode(each.code) }));
    return { ...reason, message, codeName: describeCode(reason.code), operations };
  }
  // In the response, `type` and `message` come before the details.
  return Object.assign({ type: reason.type, message }, reason);
}

function messageFor(reason: NotIncludedReason, describeCode: DescribeCode): string {
  switch (reason.type) {
    case "expired":
      return "its last height has passed";
    case "simulationFailed":
      return `on the last executed state its transaction ${failureText(reason, describeCode)}`;
    case "executionFailed":
      return `it stood in block ${reason.height}, and nothing of it was kept: its transaction ${failureText(reason, describeCode)}`;
    case "tipNotPaid":
      return `it brings the builder ${reason.measured}, less than the ${reason.declared} that it promises`;
    case "noRoom":
      return "other bundles paid better for the available block space";
    case "cannotSeal":
      return "it could not be sealed: there is no sealing key, or too many blocks wait to be opened";
    case "noBid":
      return `its block would have brought the builder ${reason.gain} in all, too little to bid for it: raise the tip`;
    case "lostAuction":
      return `it was bid with, and somebody else built block ${reason.height}`;
    case "conflict":
      return reason.with.type === "bundle" ? "another bundle used one of its nonces" : "a public transaction used one of its nonces";
    case "unfit":
      return "one of its transactions is not an open one of this chain, well signed";
    case "unopened":
      return `what it was sealed in for block ${reason.height} did not open`;
    case "orderedApart":
      return `one of its transactions was ordered in block ${reason.height} without the others`;
    case "evicted":
      return "the builder's pool was full, and others are worth more, or this one was not measured in time";
    default:
      return reason satisfies never;
  }
}

function failureText({ position, code, operations }: TransactionFailure, describeCode: DescribeCode): string {
  const named = (value: number): string => `code ${value} (${describeCode(value)})`;
  const cause = causeOf(operations, describeCode);
  const detail = cause === undefined ? "" : `: its operation ${cause.index} with ${named(cause.code)}`;
  return `${position} fails with ${named(code)}${detail}`;
}

/** Skips operations that failed only because a linked one did. */
function causeOf(operations: readonly OperationFailure[], describeCode: DescribeCode): OperationFailure | undefined {
  return operations.find(({ code }) => describeCode(code) !== LINKED_FAILURE) ?? operations[0];
}

const LINKED_FAILURE = "linkedOperationFailed";

/** CU83: what a watcher knows about each pending request. A node that is down or behind proves nothing, in either direction. */

import type { ContractReader, ContractSummary, PendingRequest } from "../../client/contract.ts";
import type { CustodyClient } from "../../client/index.ts";
import { provableFromMsOf, type Suspect } from "../../wire/pausing.ts";
import { isRequestOf, isSameWithdrawal } from "./relayer.ts";
import { eachOf } from "./service.ts";

export interface Watched extends Suspect {
  readonly request: PendingRequest;
  verdict: Suspect["verdict"];
}

interface Sources {
  readonly summary: ContractSummary;
  /** By the EVM chain's clock, which may be ahead of ours. */
  readonly nowMs: number;
  readonly custody: CustodyClient;
  readonly reader: ContractReader;
  readonly signal: AbortSignal;
}

/** The requests, oldest first, with what `before` knows about them. */
export function carryOver(before: readonly Watched[], requests: readonly PendingRequest[], nowMs: number): readonly Watched[] {
  const byId = new Map(before.map((each) => [each.request.id, each]));
  return requests
    .toSorted((left, right) => left.payableAtMs - right.payableAtMs)
    .map((request) => {
      const known = byId.get(request.id);
      const isKnown = known?.request.payableAtMs === request.payableAtMs && isSameWithdrawal(known.request, request);
      return isKnown ? known : { request, sinceMs: nowMs, verdict: "unknown" };
    });
}

/** Sets the verdicts that the node can prove. Throws the first error after it has tried all. */
export function proveAll(watched: readonly Watched[], { custody, reader, summary, nowMs, signal }: Sources): Promise<void> {
  const { payDelayMs } = summary;
  const aheadMs = Math.max(0, nowMs - Date.now());
  return eachOf(watched, signal, async (each) => {
    const { request } = each;
    const { value: record, timeMs } = await custody.proveWithdrawal(request.id, { signal });
    const isRecent = timeMs + aheadMs >= provableFromMsOf(request, payDelayMs);
    if (record !== undefined && (await isRequestOf(record, request, { custody, reader, summary }))) each.verdict = "genuine";
    else if (isRecent) each.verdict = "forged";
  });
}

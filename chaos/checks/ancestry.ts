/** Ancestry: each final block extends the previous final block, each certified block extends a certified one, and every view skipped
 *  between parent and child has a valid timeout certificate (TC) that an honest validator held. R1, R2, R8: this is why the protocol
 *  needs no locks. */

import type { BlockHeader } from "../../types/blocks/block.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { VIEWS_MAX } from "./checker.ts";
import { CHAIN_EVENTS, type FinalBlockSeen, type FinalChain } from "./final_chain.ts";
import { rootViewOf } from "./sets.ts";
import { CERTIFICATE_EVENTS, type ShownCertificates } from "./shown_certificates.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("ancestry", "safety");

export function createAncestryChecker(
  cluster: CheckedCluster,
  sources: { readonly shown: ShownCertificates; readonly chain: FinalChain },
): Checker {
  const { shown, chain } = sources;
  const timeouts = new RecentMap<number, true>(VIEWS_MAX, cluster.window);
  /** The view and hash of each block with a QC or KC. */
  const certified = new RecentMap<string, true>(VIEWS_MAX, cluster.window);
  const checkedBlocks = new RecentMap<string, true>(VIEWS_MAX, cluster.window);

  function missingTimeout(header: BlockHeader): number | undefined {
    for (let view = header.parentView + 1; view < header.view; view++) if (timeouts.get(view) === undefined) return view;
    return undefined;
  }

  function validateFinal({ height, blockHash, header, parent, validator }: FinalBlockSeen, atUs: number): Violation | undefined {
    const refuse = (what: string): Violation =>
      reportViolation(
        atUs,
        [validator],
        `Final block ${brief(blockHash)} of height ${height} and view ${header.view}, first at validator ${validator}, ${what}.`,
      );
    const below = chain.hashAt(height - 1) ?? "";
    if (header.parentHash !== below)
      return refuse(`has parent ${brief(header.parentHash)}, but the final block below it is ${brief(below)}`);
    const parentView = parent?.view ?? 0;
    if (header.parentView !== parentView)
      return refuse(`says that its parent is of view ${header.parentView}, which is of view ${parentView}`);
    const missing = missingTimeout(header);
    return missing === undefined
      ? undefined
      : refuse(`skips view ${missing} after its parent's view ${parentView}, and nobody ever showed a TC of view ${missing}`);
  }

  function validateCertified({ atUs, validator, blockHash, view }: TraceEventOf<"certified">): Violation | undefined {
    const header = chain.header(blockHash);
    if (header === undefined || checkedBlocks.get(blockHash) !== undefined) return undefined;
    checkedBlocks.set(blockHash, true);
    const refuse = (what: string): Violation =>
      reportViolation(atUs, [validator], `Certified block ${brief(blockHash)} of view ${view}, seen by validator ${validator}, ${what}.`);
    if (header.view !== view) return refuse(`says that it is of view ${header.view}`);
    const parent = chain.header(header.parentHash);
    if (parent !== undefined && parent.view !== header.parentView) {
      return refuse(`says that its parent is of view ${header.parentView}, which is of view ${parent.view}`);
    }
    const isOverGenesis = header.parentHash === cluster.genesisHash && header.parentView === rootViewOf(cluster);
    if (!isOverGenesis && !certified.has(`${header.parentView} ${header.parentHash}`)) {
      return refuse(`stands on ${brief(header.parentHash)} of view ${header.parentView}, and nobody ever showed a QC of that`);
    }
    const missing = missingTimeout(header);
    return missing === undefined
      ? undefined
      : refuse(`skips view ${missing} after its parent's view ${header.parentView}, and nobody ever showed a TC of view ${missing}`);
  }

  return {
    invariant: "ancestry",
    interests: [...CERTIFICATE_EVENTS, ...CHAIN_EVENTS, "certified"],
    observe(event) {
      for (const { certificate, fault } of shown.read(event)) {
        if (fault !== undefined) continue;
        const { kind, view, blockHash } = certificate.ballot;
        if (kind === "timeout") timeouts.set(view, true);
        else certified.set(`${view} ${blockHash}`, true);
      }
      for (const block of chain.read(event)) {
        const violation = validateFinal(block, event.atUs);
        if (violation !== undefined) return violation;
      }
      return event.type === "certified" && cluster.honest.has(event.validator) ? validateCertified(event) : undefined;
    },
  };
}

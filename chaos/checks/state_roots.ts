/** State roots: every validator, builder and full node that executes a height gets the same root and receipts, also after restarts, and
 *  final blocks name those roots. A node that reports its own divergence is a violation too. */

import type { Receipts, TransactionReceipt } from "../../types/application.ts";
import { isOfBuilders, type TraceEvent, type TraceEventOf } from "../trace/events.ts";
import { ANY_COUNT, RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { CHAIN_EVENTS, type FinalChain } from "./final_chain.ts";
import { brief, reporterOf } from "./violations.ts";

interface Claim {
  readonly root: string;
  /** The validator that claims the root. */
  readonly validator: number;
  /** The height of the final block that names the root; undefined: the validator executed it. */
  readonly namedAt: number | undefined;
}

/** Heights whose receipts are kept for comparison. */
const RECEIPTS_HEIGHTS_MAX = 4_096;

const reportViolation = reporterOf("stateRoots", "safety");

export function createStateRootsChecker(
  { honest, weights, window }: Pick<CheckedCluster, "honest" | "weights" | "window">,
  chain: FinalChain,
): Checker {
  const claims = new RecentMap<number, Claim>(ANY_COUNT, window);
  const receipts = new RecentMap<number, Receipts>(RECEIPTS_HEIGHTS_MAX, window);

  function claim(atUs: number, height: number, next: Claim): Violation | undefined {
    const first = claims.get(height);
    if (first === undefined) claims.set(height, next);
    if (first === undefined || first.root === next.root) return undefined;
    const validators = first.validator === next.validator ? [first.validator] : [first.validator, next.validator];
    return reportViolation(atUs, validators, `After height ${height}, ${describe(first)} and ${describe(next)}.`);
  }

  function compareReceipts(
    atUs: number,
    validator: number,
    result: { readonly height: number; readonly receipts: Receipts },
  ): Violation | undefined {
    const { height } = result;
    const first = receipts.get(height);
    if (first === undefined) receipts.set(height, result.receipts);
    if (first === undefined || first === result.receipts || areSame(first, result.receipts)) return undefined;
    return reportViolation(
      atUs,
      [validator],
      `At height ${height}, the receipts of validator ${validator} differ from those that were seen first.`,
    );
  }

  function onExecuted(event: TraceEventOf<"saved"> | TraceEventOf<"finalized">): Violation | undefined {
    const { atUs, validator } = event;
    const results =
      event.type === "saved"
        ? event.durable.operations
        : event.blocks.map(({ header, stateRoot, receipts }) => ({ height: header.height, stateRoot, receipts }));
    for (const result of results) {
      const violation =
        claim(atUs, result.height, { root: result.stateRoot, validator, namedAt: undefined }) ?? compareReceipts(atUs, validator, result);
      if (violation !== undefined) return violation;
    }
    return undefined;
  }

  function onChain(event: TraceEvent): Violation | undefined {
    for (const { height, header } of chain.read(event)) {
      const named = { root: header.executedRoot, validator: header.proposer, namedAt: height };
      const violation = claim(event.atUs, header.executedHeight, named);
      if (violation !== undefined) return violation;
    }
    return undefined;
  }

  return {
    invariant: "stateRoots",
    interests: [...CHAIN_EVENTS, "diverged"],
    observesBuilders: true,
    observe(event) {
      // A Byzantine builder lies in its bids. Its node executes like any other.
      const isOfFollower = isOfBuilders(event, weights.length);
      if ("validator" in event && (isOfFollower || honest.has(event.validator))) {
        if (event.type === "diverged") {
          const { validator, height, ours, certified } = event;
          const detail = `Validator ${validator} has root ${brief(ours)} after height ${height}, where a quorum certified ${brief(certified)}.`;
          return reportViolation(event.atUs, [validator], detail);
        }
        const violation = event.type === "saved" || event.type === "finalized" ? onExecuted(event) : undefined;
        if (violation !== undefined) return violation;
      }
      return isOfFollower ? undefined : onChain(event);
    },
  };
}

function describe({ root, validator, namedAt }: Claim): string {
  return namedAt === undefined
    ? `validator ${validator} has state root ${brief(root)}`
    : `the final block of height ${namedAt}, by validator ${validator}, names state root ${brief(root)}`;
}

function areSame(left: Receipts, right: Receipts): boolean {
  if (left.length !== right.length) return false;
  return left.every((receipt, index) => {
    const other = right.at(index) as TransactionReceipt;
    const { operationCodes } = receipt;
    if (receipt.hash !== other.hash || receipt.code !== other.code || operationCodes.length !== other.operationCodes.length) return false;
    return operationCodes.every((code, position) => code === other.operationCodes[position]);
  });
}

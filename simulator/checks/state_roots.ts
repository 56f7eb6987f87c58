/** State roots: every validator, builder and full node that executes a height gets the same root and receipts, also after restarts, and
 *  final blocks name those roots. A node that reports its own divergence is a violation too. */

import type { Receipts, TransactionReceipt } from "../../types/application.ts";
import { type Fact, type FactOf, isOfBuilders } from "../trace/facts.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { CHAIN_FACTS, type FinalChain } from "./final_chain.ts";
import { accuserOf, brief } from "./violations.ts";

interface Claim {
  readonly root: string;
  /** The validator that claims the root. */
  readonly validator: number;
  /** The height of the final block that names the root; undefined: the validator executed it. */
  readonly namedAt: number | undefined;
}

/** Heights whose receipts are kept for comparison. */
const RECEIPTS_HEIGHTS_MAX = 4_096;

const accuse = accuserOf("stateRoots", "safety");

export function createStateRootsChecker({ honest, weights }: Pick<CheckedCluster, "honest" | "weights">, chain: FinalChain): Checker {
  const claims: (Claim | undefined)[] = [];
  const receipts = new RecentMap<number, Receipts>(RECEIPTS_HEIGHTS_MAX);

  function claim(atUs: number, height: number, next: Claim): Violation | undefined {
    const first = claims[height];
    if (first === undefined) claims[height] = next;
    if (first === undefined || first.root === next.root) return undefined;
    const validators = first.validator === next.validator ? [first.validator] : [first.validator, next.validator];
    return accuse(atUs, validators, `After height ${height}, ${describe(first)} and ${describe(next)}.`);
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
    return accuse(atUs, [validator], `At height ${height}, the receipts of validator ${validator} differ from those that were seen first.`);
  }

  function onExecuted(fact: FactOf<"saved"> | FactOf<"finalized">): Violation | undefined {
    const { atUs, validator } = fact;
    const results =
      fact.type === "saved"
        ? fact.durable.operations
        : fact.blocks.map(({ header, stateRoot, receipts }) => ({ height: header.height, stateRoot, receipts }));
    for (const result of results) {
      const violation =
        claim(atUs, result.height, { root: result.stateRoot, validator, namedAt: undefined }) ?? compareReceipts(atUs, validator, result);
      if (violation !== undefined) return violation;
    }
    return undefined;
  }

  function onChain(fact: Fact): Violation | undefined {
    for (const { height, header } of chain.read(fact)) {
      const named = { root: header.executedRoot, validator: header.proposer, namedAt: height };
      const violation = claim(fact.atUs, header.executedHeight, named);
      if (violation !== undefined) return violation;
    }
    return undefined;
  }

  return {
    invariant: "stateRoots",
    interests: [...CHAIN_FACTS, "diverged"],
    observesBuilders: true,
    observe(fact) {
      // A Byzantine builder lies in its bids. Its node executes like any other.
      const isOfFollower = isOfBuilders(fact, weights.length);
      if ("validator" in fact && (isOfFollower || honest.has(fact.validator))) {
        if (fact.type === "diverged") {
          const { validator, height, ours, certified } = fact;
          const detail = `Validator ${validator} has root ${brief(ours)} after height ${height}, where a quorum certified ${brief(certified)}.`;
          return accuse(fact.atUs, [validator], detail);
        }
        const violation = fact.type === "saved" || fact.type === "finalized" ? onExecuted(fact) : undefined;
        if (violation !== undefined) return violation;
      }
      return isOfFollower ? undefined : onChain(fact);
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

/** Validity: every final block is consistent with its parent and with execution, is signed by its proposer, and has a body that matches
 *  its root and was stored before finality. With the ledger, no honest leader orders a transaction twice, and no leader orders an expired
 *  one. R2, R14, R15; R2 also bounds the execution lag. */

import type { Block, BlockHeader } from "../../types/blocks/block.ts";
import { compareBytes } from "../../types/bytes.ts";
import type { BlockHash } from "../../types/ids.ts";
import { BLOCK_BODY_BYTES_MAX, BLOCK_TRANSACTIONS_MAX } from "../../types/limits.ts";
import { proposalSigningBytes } from "../../types/votes/signing.ts";
import type { Protocol } from "../scenario/manifest.ts";
import type { TraceEvent, TraceEventOf } from "../trace/events.ts";
import { outlastsPowerCut } from "../trace/lasting.ts";
import { ANY_COUNT, RecentMap } from "../trace/recent_map.ts";
import { bodyOf, expiryHeightOf } from "./bodies.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { CHAIN_EVENTS, type FinalBlockSeen, type FinalChain } from "./final_chain.ts";
import { holderOf, holdersOf } from "./sets.ts";
import { brief, reporterOf } from "./violations.ts";
import { wipedBy } from "./wiped.ts";

/** Copied from R2, not imported from the product. */
const LAG_MAX = 64;
/** The distance between common heights (E26), copied from the specification. */
const COMMON_APART = 4_096;
/** B4: the limit on a bid's unencrypted part, copied from the specification. */
const TAIL_TRANSACTIONS = 8_192;
/** E2, E21: readiness proofs and reports have their own quota in a block. */
const RESPONSES_MAX = 8;
const BLOCKS_MAX = 16_384;

const reportViolation = reporterOf("validity", "safety");

interface CheckedBlock {
  readonly block: Block;
  readonly transactionHashes: readonly string[];
}

export function createValidityChecker(
  cluster: CheckedCluster,
  options: {
    readonly chain: FinalChain;
    readonly application: "ledger" | "null";
    readonly protocol: Pick<Protocol, "blockTransactionsMax" | "newRulesFromHeight" | "commonHeightsApart">;
  },
): Checker {
  const { chain, application } = options;
  const { blockTransactionsMax, newRulesFromHeight, commonHeightsApart } = options.protocol;
  const { honest } = cluster;
  /** Blocks whose body and signature were found right, by hash. */
  const validated = new RecentMap<string, CheckedBlock>(BLOCKS_MAX, cluster.window);
  const stored = cluster.weights.map((): RecentMap<string, true> => new RecentMap(BLOCKS_MAX));
  /** Final blocks that a power cut makes pending again (V4). */
  const unsynced = cluster.weights.map((): string[] => []);
  const orderedAt = new RecentMap<string, number>(ANY_COUNT, cluster.window);
  const freeMax = cluster.membership === undefined ? 0 : RESPONSES_MAX;
  const isOneOfTwo = application === "ledger";

  function validateStored({ atUs, validator, durable }: TraceEventOf<"saved">): Violation | undefined {
    for (const { blockHash, block } of durable.blocks) {
      (stored[validator] as RecentMap<string, true>).set(blockHash, true);
      const known = validated.get(blockHash);
      if (known !== undefined && areSame(known.block, block)) continue;
      const isCaughtUp = durable.finality.some((entry) => entry.blockHash === blockHash);
      const error = chain.hashOf(block.header) === blockHash ? findBodyError(block) : "whose header has another hash";
      const isSigned = error === undefined && isSignedByProposer(block, blockHash);
      // Catch-up relies on the CC alone, so storing such a block without the proposer's signature is no violation.
      const unsigned = isSigned || isCaughtUp ? undefined : `without the signature of its proposer, validator ${block.header.proposer}`;
      const what = error ?? unsigned;
      if (what !== undefined) return reportViolation(atUs, [validator], `Validator ${validator} stored block ${brief(blockHash)} ${what}.`);
      if (isSigned) validated.set(blockHash, { block, transactionHashes: bodyOf(block).hashes });
    }
    return undefined;
  }

  function findBodyError(block: Block): string | undefined {
    const { header } = block;
    const body = bodyOf(block);
    if (body.hashes.length !== header.transactionCount)
      return `with ${body.hashes.length} transactions instead of ${header.transactionCount}`;
    if (body.bytes !== header.bodyBytes) return `with ${body.bytes} bytes of transactions instead of ${header.bodyBytes}`;
    return body.root === header.bodyRoot
      ? undefined
      : `whose transactions have root ${brief(body.root)} instead of ${brief(header.bodyRoot)}`;
  }

  function isSignedByProposer({ header, signature }: Block, blockHash: BlockHash): boolean {
    const publicKey = cluster.ed25519PublicKeys[holderOf(cluster, header.proposer)];
    return (
      publicKey !== undefined && cluster.verifyEd25519(publicKey, proposalSigningBytes(cluster.domain, header.view, blockHash), signature)
    );
  }

  /** A validator's configuration limits the unencrypted transactions in blocks that it builds itself. Other blocks are held to the
   *  protocol's limits. */
  function validateProposed({ atUs, validator, proposal }: TraceEventOf<"signedProposal">): Violation | undefined {
    const { height, transactionCount, sealedCount } = proposal.header;
    const openCount = transactionCount - sealedCount;
    const countMax = proposal.bid === undefined ? blockTransactionsMax + freeMax : TAIL_TRANSACTIONS;
    if (!honest.has(validator) || openCount <= countMax) return undefined;
    const detail = `Validator ${validator} proposed a block of height ${height} with ${openCount} open transactions; it is to put in at most ${countMax}.`;
    return reportViolation(atUs, [validator], detail);
  }

  function validateFinal(seen: FinalBlockSeen, atUs: number): Violation | undefined {
    const { height, blockHash, header, parent, validator } = seen;
    const error =
      findHeaderError(header, parent, cluster) ??
      findRulesError(header, parent, newRulesFromHeight) ??
      findNamingError(header, parent, commonHeightsApart);
    const what = error ?? (isOneOfTwo ? findTransactionsError(seen) : undefined);
    if (what === undefined) return undefined;
    return reportViolation(
      atUs,
      [validator],
      `Final block ${brief(blockHash)} of height ${height}, proposed by validator ${header.proposer}, ${what}.`,
    );
  }

  function findTransactionsError({ height, blockHash, header }: FinalBlockSeen): string | undefined {
    const block = validated.get(blockHash);
    if (block === undefined) return undefined;
    for (const [index, hash] of block.transactionHashes.entries()) {
      const expiryHeight = expiryHeightOf(block.block.transactions[index] as Uint8Array);
      if (expiryHeight !== undefined && expiryHeight < height)
        return `holds transaction ${brief(hash)}, which expired at height ${expiryHeight}`;
      const earlier = orderedAt.get(hash);
      // A Byzantine leader may order a transaction again. Its nonce is then used, and the auditor checks that it has no effect.
      if (earlier !== undefined && honest.has(holderOf(cluster, header.proposer)))
        return `holds transaction ${brief(hash)}, which is in the final block of height ${earlier} already`;
      orderedAt.set(hash, height);
    }
    return undefined;
  }

  function validateHeld({ atUs, validator, durable }: TraceEventOf<"saved">): Violation | undefined {
    const own = stored[validator] as RecentMap<string, true>;
    const mayReturn = unsynced[validator] as string[];
    for (const { height, blockHash } of durable.finality) {
      mayReturn.push(blockHash);
      if (own.get(blockHash) === undefined)
        return reportViolation(
          atUs,
          [validator],
          `Validator ${validator} saved height ${height} as final without having stored block ${brief(blockHash)}.`,
        );
    }
    if (outlastsPowerCut(durable)) for (const blockHash of mayReturn.splice(0)) own.delete(blockHash);
    return undefined;
  }

  function onStored(event: TraceEvent): Violation | undefined {
    const wiped = wipedBy(event);
    if (wiped !== undefined) stored[wiped]?.clear();
    if (event.type === "stopped") unsynced[event.validator]?.splice(0);
    if (event.type !== "saved" || !honest.has(event.validator)) return undefined;
    return validateStored(event) ?? validateHeld(event);
  }

  return {
    invariant: "validity",
    interests: [...CHAIN_EVENTS, "stopped", "fault"],
    observe(event) {
      const violation = event.type === "signedProposal" ? validateProposed(event) : onStored(event);
      if (violation !== undefined) return violation;
      for (const seen of chain.read(event)) {
        const found = validateFinal(seen, event.atUs);
        if (found !== undefined) return found;
      }
      return undefined;
    },
  };
}

function findHeaderError(header: BlockHeader, parent: BlockHeader | undefined, cluster: CheckedCluster): string | undefined {
  const { height, view, executedHeight, timeMs } = header;
  if (header.epoch !== cluster.domain.epoch) return `is of epoch ${header.epoch}`;
  if (header.proposer >= holdersOf(cluster).length) return "names a proposer that is no validator";
  if (height !== (parent?.height ?? 0) + 1) return `stands on height ${parent?.height ?? 0}`;
  if (view <= (parent?.view ?? 0)) return `is of view ${view}, its parent of view ${parent?.view ?? 0}`;
  if (parent !== undefined && timeMs <= parent.timeMs) return `has time ${timeMs}, its parent ${parent.timeMs}`;
  if (executedHeight >= height) return `claims that height ${executedHeight} was executed before it`;
  if (parent !== undefined && executedHeight < parent.executedHeight) {
    return `claims executed height ${executedHeight}, its parent ${parent.executedHeight}`;
  }
  if (height - executedHeight > LAG_MAX && header.transactionCount > 0) {
    return `holds ${header.transactionCount} transactions while execution is at height ${executedHeight}, more than ${LAG_MAX} behind`;
  }
  if (header.transactionCount > BLOCK_TRANSACTIONS_MAX || header.bodyBytes > BLOCK_BODY_BYTES_MAX) {
    return `is too large: ${header.transactionCount} transactions, ${header.bodyBytes} bytes`;
  }
  return undefined;
}

/** E26: no common height lies between the executed heights that a header and its parent name. */
function findNamingError(
  { executedHeight, rules }: BlockHeader,
  parent: BlockHeader | undefined,
  apart = COMMON_APART,
): string | undefined {
  const named = parent?.executedHeight ?? 0;
  const common = named - (named % apart) + apart;
  return rules > 1 && executedHeight > common ? `names executed height ${executedHeight} and passes over ${common}` : undefined;
}

/** R15: a chain has the latest rules from its genesis on, or changes to them once, not before the height that its operators set. */
function findRulesError(
  { height, rules }: BlockHeader,
  parent: BlockHeader | undefined,
  newRulesFromHeight: number | undefined,
): string | undefined {
  const least = parent?.rules ?? (newRulesFromHeight === undefined ? 2 : 1);
  if (rules < least) return `follows rules ${rules}, the chain below it ${least}`;
  const mayRaise = newRulesFromHeight !== undefined && newRulesFromHeight > 0 && height >= newRulesFromHeight;
  return rules > least && !mayRaise ? `raises the rules from ${least} to ${rules} before its time` : undefined;
}

/** The same signature over the same bytes of transactions; validators mostly share them. */
function areSame(left: Block, right: Block): boolean {
  if (left.transactions.length !== right.transactions.length || compareBytes(left.signature, right.signature) !== 0) return false;
  return left.transactions.every((bytes, index) => {
    const other = right.transactions[index] as Uint8Array;
    return bytes === other || compareBytes(bytes, other) === 0;
  });
}

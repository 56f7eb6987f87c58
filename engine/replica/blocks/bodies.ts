/** Bodies of proposed blocks until finality: collects the transactions that a proposal names and validates the body. It sends no requests
 *  and never votes. R2 and R4 depend on its validation result: a block gets a vote only while its body is held and valid. */

import { bodyRootOf } from "../../../crypto/hashes.ts";
import type { ParsedTransaction, ParseResult } from "../../../types/application.ts";
import type { Block, Proposal } from "../../../types/blocks/block.ts";
import { columnOf, type HashColumn } from "../../../types/collections/hash_column.ts";
import type { BlockHash, TransactionHash } from "../../../types/ids.ts";
import { BLOCK_REPORTS_MAX } from "../../../types/members/member_report.ts";
import { MEMBER_BLOCK_TRANSACTIONS_MAX } from "../../../types/members/members.ts";
import type { Sender } from "../../../types/sender.ts";
import type { BatchPool } from "../../mempool/batch_pool.ts";
import { type BatchRows, NO_ROW } from "../../mempool/batch_rows.ts";
import { KEYGEN_BLOCK_MESSAGES_MAX } from "../../sealing/keygen/interface.ts";
import { Contents } from "./contents.ts";

export interface Body {
  readonly blockHash: BlockHash;
  readonly proposal: Proposal;
  readonly from: Sender;
  readonly transactions: Contents;
  /** "invalid" is permanent. "valid" covers the body alone; the state root is validated elsewhere. */
  state: "incomplete" | "valid" | "invalid";
  /** Whether the block was handed to storage. */
  isStored: boolean;
  /** How often missing transactions were asked for. */
  fetches: number;
  /** How many of the block's fast voters `askFastVoters` has asked for missing transactions (FF7). */
  votersAsked: number;
  /** When missing transactions may first be requested; undefined until the proposal is processed. */
  graceEndMs: number | undefined;
}

/** What a replica tells its driver about bodies, also between steps. */
export interface BodyQueries {
  /** A block that is held whole in memory, final or not. */
  heldBlock(blockHash: BlockHash): Block | undefined;
  /** Undefined if its proposal is not held. */
  bodyStateOf(blockHash: BlockHash): Body["state"] | undefined;
}

export interface Bodies {
  get(blockHash: BlockHash): Body | undefined;
  /** Starts collecting a body; `find` supplies transactions that are already held outside of batches. */
  open(body: {
    blockHash: BlockHash;
    proposal: Proposal;
    from: Sender;
    find: (hash: TransactionHash) => ParsedTransaction | undefined;
  }): Body;
  /** Gives a verified transaction to every body that lacks it; returns the bodies that became complete by it. */
  offer(transaction: ParsedTransaction): readonly Body[];
  /** The same for those of these transactions that have rows. */
  offerRows(hashes: HashColumn): readonly Body[];
  /** A transaction that a held body has as an object, for peers that ask. */
  find(hash: TransactionHash): ParsedTransaction | undefined;
  delete(blockHash: BlockHash): void;
  incomplete(): readonly Body[];
  blockHashes(): readonly BlockHash[];
  readonly count: number;
}

export function createBodies(batches: BatchPool): Bodies {
  const bodies = new Map<BlockHash, Body>();
  const incomplete = new Set<Body>();
  /** The objects of all bodies: a lookup must not depend on the number of bodies. */
  const held = new Map<TransactionHash, ParsedTransaction>();
  /** For transactions in several bodies, the number of additional bodies. */
  const shared = new Map<TransactionHash, number>();

  function hold(transaction: ParsedTransaction): void {
    const { hash } = transaction;
    if (held.has(hash)) shared.set(hash, (shared.get(hash) ?? 0) + 1);
    else held.set(hash, transaction);
  }

  function release({ hash }: ParsedTransaction): void {
    const others = shared.get(hash);
    if (others === undefined) held.delete(hash);
    else if (others === 1) shared.delete(hash);
    else shared.set(hash, others - 1);
  }

  /** Lets `fill` put transactions into each incomplete body, and returns those that it completed. */
  function complete(fill: (transactions: Contents) => void): readonly Body[] {
    const completed: Body[] = [];
    for (const body of incomplete) {
      fill(body.transactions);
      if (!body.transactions.isWhole) continue;
      body.state = validate(body);
      incomplete.delete(body);
      completed.push(body);
    }
    return completed;
  }

  function remove(blockHash: BlockHash): void {
    const body = bodies.get(blockHash);
    if (body === undefined) return;
    bodies.delete(blockHash);
    for (const transaction of body.transactions.objects) release(transaction);
    body.transactions.release();
    incomplete.delete(body);
  }

  return {
    get: (blockHash) => bodies.get(blockHash),
    open({ blockHash, proposal, from, find }) {
      const known = bodies.get(blockHash);
      if (known !== undefined) return known;
      const transactions = new Contents(columnOf(proposal.transactionHashes), batches, hold);
      const body = gather({ blockHash, proposal, from, transactions }, batches.rows, find);
      bodies.set(blockHash, body);
      if (body.state === "incomplete") incomplete.add(body);
      return body;
    },
    offer(transaction) {
      if (incomplete.size === 0) return NONE;
      return complete((transactions) => {
        const position = transactions.hashes.indexOf(transaction.hash);
        if (position < 0 || !transactions.lacks(position)) return;
        const row = batches.rows.rowOf(transaction.hash);
        transactions.put(position, row === NO_ROW ? transaction : row);
      });
    },
    offerRows(hashes) {
      return complete((transactions) => {
        for (let offered = 0, { length } = hashes; offered < length; offered++) {
          const position = transactions.hashes.indexAt(hashes, offered);
          const row = position >= 0 && transactions.lacks(position) ? batches.rows.rowAt(hashes, offered) : NO_ROW;
          if (row !== NO_ROW) transactions.put(position, row);
        }
      });
    },
    find: (hash) => held.get(hash),
    delete: remove,
    incomplete: () => [...incomplete],
    blockHashes: () => [...bodies.keys()],
    get count() {
      return bodies.size;
    },
  };
}

const NONE: readonly Body[] = [];

/** The block as storage keeps it and peers are served it; the body must be complete. */
export function blockOf(body: Body, how: "lent" | "copied"): Block {
  const { header, parentCertificate, timeoutCertificates, lists, bid, signature } = body.proposal;
  return { header, parentCertificate, timeoutCertificates, transactions: body.transactions.encoded(how), lists, bid, signature };
}

function gather(
  { blockHash, proposal, from, transactions }: Pick<Body, "blockHash" | "proposal" | "from" | "transactions">,
  rows: BatchRows,
  find: (hash: TransactionHash) => ParsedTransaction | undefined,
): Body {
  const named = transactions.hashes;
  const body: Body = {
    blockHash,
    proposal,
    from,
    transactions,
    state: "incomplete",
    isStored: false,
    fetches: 0,
    votersAsked: 0,
    graceEndMs: undefined,
  };
  // A body with a duplicate hash, or with hashes that do not match the root, can never be valid, so nothing is fetched for it.
  if (named.hasRepeats || bodyRootOf(named) !== proposal.header.bodyRoot) {
    body.state = "invalid";
    return body;
  }
  for (let position = 0, { length } = named; position < length; position++) {
    const row = rows.rowAt(named, position);
    if (row !== NO_ROW) {
      transactions.put(position, row);
      continue;
    }
    const held = find(named.at(position) as TransactionHash);
    if (held !== undefined) transactions.put(position, held);
  }
  if (transactions.isWhole) body.state = validate(body);
  return body;
}

/** The validation result depends only on the block, so that honest validators always agree on it. */
function validate({ proposal: { header }, transactions }: Body): "valid" | "invalid" {
  if (transactions.expiryHeightMin < header.height || transactions.bytes !== header.bodyBytes) return "invalid";
  for (let position = 0, { length } = transactions; position < length; position++) {
    const isSealed = transactions.objectAt(position)?.sealed !== undefined;
    if (isSealed !== position < header.sealedCount) return "invalid";
  }
  return areMessagesFew(transactions.objects) ? "valid" : "invalid";
}

/** Checks the per-block limits on key generation messages and readiness proofs. */
export function areMessagesFew(transactions: readonly ParsedTransaction[]): boolean {
  let keygenCount = 0;
  let memberCount = 0;
  let reportCount = 0;
  for (const { keygen, changesCandidates, readinessProof, evidence } of transactions) {
    if (evidence !== undefined && ++reportCount > BLOCK_REPORTS_MAX) return false;
    if (keygen !== undefined) keygenCount++;
    if (changesCandidates || readinessProof !== undefined) memberCount++;
  }
  return keygenCount <= KEYGEN_BLOCK_MESSAGES_MAX && memberCount <= MEMBER_BLOCK_TRANSACTIONS_MAX;
}

export type ParseTransaction = (bytes: Uint8Array) => ParseResult;

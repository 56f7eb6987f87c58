/** Bodies of proposed blocks until finality: collects the transactions that a proposal names and validates the body. It sends no requests
 *  and never votes. R2 and R4 depend on its verdict: a block gets a vote only while its body is held and valid. */

import { bodyRootOf } from "../../../crypto/hashes.ts";
import type { ParsedTransaction, ParseResult } from "../../../types/application.ts";
import type { Block, Proposal } from "../../../types/blocks/block.ts";
import type { BlockHash, TransactionHash } from "../../../types/ids.ts";
import { BLOCK_REPORTS_MAX } from "../../../types/members/member_report.ts";
import { MEMBER_BLOCK_TRANSACTIONS_MAX } from "../../../types/members/members.ts";
import type { Sender } from "../../../types/sender.ts";
import { KEYGEN_BLOCK_MESSAGES_MAX } from "../../sealing/keygen/interface.ts";

export interface Body {
  readonly blockHash: BlockHash;
  readonly proposal: Proposal;
  readonly from: Sender;
  /** In block order; undefined where not yet held. */
  readonly transactions: (ParsedTransaction | undefined)[];
  /** Positions of the transactions that we lack, by hash. */
  readonly missing: Map<TransactionHash, number>;
  /** The named hashes with their positions. */
  readonly hashes: ReadonlyMap<TransactionHash, number>;
  /** "invalid" is permanent. "valid" covers the body alone; the state root is validated elsewhere. */
  state: "incomplete" | "valid" | "invalid";
  /** Whether the block was handed to storage. */
  isStored: boolean;
  /** How often missing transactions were asked for. */
  fetches: number;
  /** When missing transactions may first be requested; undefined until the proposal is processed. */
  graceEndMs: number | undefined;
}

export interface Bodies {
  get(blockHash: BlockHash): Body | undefined;
  /** Starts collecting a body; `find` supplies transactions that are already held. */
  open(body: {
    blockHash: BlockHash;
    proposal: Proposal;
    from: Sender;
    find: (hash: TransactionHash) => ParsedTransaction | undefined;
  }): Body;
  /** Gives a verified transaction to every body that lacks it; returns the bodies that became complete by it. */
  offer(transaction: ParsedTransaction): readonly Body[];
  /** A transaction of any held body, for peers that ask. */
  find(hash: TransactionHash): ParsedTransaction | undefined;
  delete(blockHash: BlockHash): void;
  incomplete(): readonly Body[];
  readonly count: number;
}

export function createBodies(): Bodies {
  const bodies = new Map<BlockHash, Body>();
  const wanted = new Map<TransactionHash, Set<Body>>();
  /** Transactions of all bodies: a lookup must not depend on the number of bodies. */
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

  function want(hash: TransactionHash, body: Body): void {
    const waiting = wanted.get(hash);
    if (waiting === undefined) wanted.set(hash, new Set([body]));
    else waiting.add(body);
  }

  function remove(blockHash: BlockHash): void {
    const body = bodies.get(blockHash);
    if (body === undefined) return;
    bodies.delete(blockHash);
    for (const transaction of heldTransactions(body)) release(transaction);
    for (const hash of body.missing.keys()) {
      const waiting = wanted.get(hash);
      waiting?.delete(body);
      if (waiting?.size === 0) wanted.delete(hash);
    }
  }

  return {
    get: (blockHash) => bodies.get(blockHash),
    open({ blockHash, proposal, from, find }) {
      const known = bodies.get(blockHash);
      if (known !== undefined) return known;
      const body = gather({ blockHash, proposal, from, find });
      bodies.set(blockHash, body);
      for (const transaction of heldTransactions(body)) hold(transaction);
      if (body.state === "incomplete") for (const hash of body.missing.keys()) want(hash, body);
      return body;
    },
    offer(transaction) {
      const waiting = wanted.size === 0 ? undefined : wanted.get(transaction.hash);
      if (waiting === undefined) return NONE;
      wanted.delete(transaction.hash);
      const completed: Body[] = [];
      for (const body of waiting) {
        if (fill(body, transaction)) hold(transaction);
        if (body.missing.size === 0) completed.push(body);
      }
      return completed;
    },
    find: (hash) => held.get(hash),
    delete: remove,
    incomplete: () => [...bodies.values()].filter((body) => body.state === "incomplete"),
    get count() {
      return bodies.size;
    },
  };
}

const NONE: readonly Body[] = [];

/** The block as storage keeps it and peers are served it; the body must be complete. */
export function blockOf(body: Body): Block {
  const { header, parentCertificate, timeoutCertificates, lists, bid, signature } = body.proposal;
  const transactions = heldTransactions(body).map(({ bytes }) => bytes);
  return { header, parentCertificate, timeoutCertificates, transactions, lists, bid, signature };
}

/** The body's transactions in order; as many as the header names once it is complete. */
export function heldTransactions(body: Body): readonly ParsedTransaction[] {
  return body.transactions.filter((transaction) => transaction !== undefined);
}

function gather(source: {
  blockHash: BlockHash;
  proposal: Proposal;
  from: Sender;
  find: (hash: TransactionHash) => ParsedTransaction | undefined;
}): Body {
  const { blockHash, proposal, from, find } = source;
  const named = proposal.transactionHashes;
  const hashes = new Map<TransactionHash, number>();
  for (let index = 0; index < named.length; index++) hashes.set(named[index] as TransactionHash, index);
  const body: Body = {
    blockHash,
    proposal,
    from,
    transactions: new Array(named.length),
    missing: new Map(),
    hashes,
    state: "incomplete",
    isStored: false,
    fetches: 0,
    graceEndMs: undefined,
  };
  // A body with a duplicate hash, or with hashes that do not match the root, can never be valid, so nothing is fetched for it.
  if (body.hashes.size !== named.length || bodyRootOf(named) !== proposal.header.bodyRoot) {
    body.state = "invalid";
    return body;
  }
  for (const [index, hash] of named.entries()) {
    const held = find(hash);
    body.transactions[index] = held;
    if (held === undefined) body.missing.set(hash, index);
  }
  if (body.missing.size === 0) body.state = validate(body);
  return body;
}

function fill(body: Body, transaction: ParsedTransaction): boolean {
  const index = body.missing.get(transaction.hash);
  if (index === undefined) return false;
  body.transactions[index] = transaction;
  body.missing.delete(transaction.hash);
  if (body.missing.size === 0) body.state = validate(body);
  return true;
}

/** The verdict depends only on the block, so that honest validators always agree on it. */
function validate(body: Body): "valid" | "invalid" {
  const { header } = body.proposal;
  let bytes = 0;
  const transactions = heldTransactions(body);
  for (let index = 0; index < transactions.length; index++) {
    const transaction = transactions[index] as ParsedTransaction;
    const isSealed = transaction.sealed !== undefined;
    if (transaction.expiryHeight < header.height || isSealed !== index < header.sealedCount) return "invalid";
    bytes += transaction.bytes.length;
  }
  return bytes === header.bodyBytes && areMessagesFew(transactions) ? "valid" : "invalid";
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

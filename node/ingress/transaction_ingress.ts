/** Validates transactions on their way to the replica: those of clients (client_ingress.ts), and those that peers send outside of batches.
 *
 *  Gossip is validated before it is forwarded, and a rejected transaction is neither kept nor forwarded. It lowers the peer's score only if
 *  no honest node could have sent it (`isPeersFault`): validators with different heights and pools rightly reject different things, and a
 *  hostile client must not turn them against each other. Admission control applies only to clients (W1). Gossip beyond the bound is
 *  dropped, since a proposed transaction that is missing is fetched by its hash. */

import type { TransactionSource } from "../../engine/replica/interface.ts";
import type { ParseResult } from "../../types/application.ts";
import type { PenaltyReason, Sender } from "../../types/sender.ts";
import { type ClientIngress, type ClientIngressOptions, createClientIngress } from "./client_ingress.ts";
import { isPeersFault, type PeerCheck, type PeerContext, type PeerValidationResult, together } from "./peer_validation.ts";
import type { PriorityAdmission } from "./priority_admission.ts";
import type { PeerChecks } from "./priority_checks.ts";
import { BUSY, UNFORWARDED_CODES } from "./refusals.ts";
import { createSeedFinder, type SeedFinder } from "./seed_finder.ts";
import { checkSourceOf } from "./source_windows.ts";
import {
  type Candidate,
  type Checked,
  createTransactionChecks,
  SLICE,
  signaturesOf,
  type TransactionChecksOptions,
} from "./transaction_checks.ts";

export interface TransactionIngressOptions extends PeerContext, TransactionChecksOptions, ClientIngressOptions {
  readonly penalize: (sender: Sender, reason: PenaltyReason) => void;
}

export interface TransactionIngress extends ClientIngress {
  /** Handles gossip. Pending and final transactions are skipped, and recently verified ones are not verified again. Resolves to whether
   *  the message may be forwarded: nothing in it lowers the peer's score, everything was validated, and at least one transaction is valid
   *  or known. Never rejects. */
  fromGossip(sender: Sender, transactions: readonly Uint8Array[]): Promise<boolean>;
  /** Handles the response to a body request. Transactions are passed on even if seen before, since a proposal waits for them. */
  fromRequest(source: TransactionSource, transactions: readonly Uint8Array[]): void;
  readonly droppedBatches: number;
  readonly urgent: PriorityAdmission | undefined;
  /** The workers also combine decryption shares into the seeds that decrypt sealed transactions (SP15). */
  readonly findSeeds: SeedFinder;
}

/** How long a validator's sealed transactions wait for their prechecks before their seals are checked anyway. */
const PRECHECK_WAIT_MS = 10;

export function createTransactionIngress(options: TransactionIngressOptions): TransactionIngress {
  const { parse, workers, urgent } = options;
  const checks = createTransactionChecks(options);
  const { check, verified, isPendingChecked } = checks;
  const clients = createClientIngress(options, checks);
  let droppedBatches = 0;
  let isStopped = false;

  /** Resolves like `fromGossip`. */
  async function fromPeer(source: TransactionSource, all: readonly ParseResult[], validate: PeerCheck): Promise<boolean> {
    const outcomes: Promise<PeerValidationResult>[] = [];
    for (let start = 0; start < all.length; start += SLICE) {
      const candidates: Candidate[] = [];
      let result: PeerValidationResult = "useless";
      for (const parsed of all.slice(start, start + SLICE)) {
        const outcome = parsed.ok ? validate(parsed.transaction) : parsed.refusal;
        if (parsed.ok && outcome === undefined) candidates.push(parsed);
        else if (outcome === "known") result = together(result, "useful");
        else if (outcome !== undefined && (!parsed.ok || isPeersFault(outcome, parsed.transaction, options))) {
          penalizeSource(source);
          result = "wrong";
        } else if (outcome !== undefined && UNFORWARDED_CODES.has(outcome.code)) result = "wrong";
      }
      const first = result;
      outcomes.push(checkSlice(source, candidates).then((second) => together(first, second)));
    }
    return (await Promise.all(outcomes)).reduce(together, "useless") === "useful";
  }

  function checkSlice(source: TransactionSource, candidates: readonly Candidate[]): Promise<PeerValidationResult> {
    if (candidates.length === 0) return Promise.resolve("useless");
    if (isStopped) return Promise.resolve("wrong");
    return new Promise((resolve) => {
      const conclude = (checked: readonly Checked[]): void => {
        const transactions = checked.flatMap(({ transaction, refusal }) => (refusal === undefined ? [transaction] : []));
        const isForged = checked.some(({ transaction, refusal }) => isPeersFault(refusal, transaction, options));
        if (isForged) penalizeSource(source);
        if (transactions.length > 0) options.submit({ type: "transactions", source, transactions });
        const isDropped = checked.some(({ refusal }) => refusal === BUSY);
        if (isDropped) droppedBatches += 1;
        resolve(isForged || isDropped ? "wrong" : transactions.length > 0 ? "useful" : "useless");
      };
      const checkRest = (hasPassed: boolean): void => {
        if (hasPassed) for (const { transaction } of candidates) verified.add(transaction.hash);
        check(candidates, conclude, source.type === "peer" ? checkSourceOf(source.sender) : undefined);
      };
      // Priority transactions, such as cancels, may overtake the queue of checks. Without a backlog that would gain nothing.
      if (urgent?.checks.isBacklogged !== true || candidates.some(({ seal }) => seal !== undefined)) return checkRest(false);
      const encoded = candidates.map(({ transaction }) => transaction.bytes);
      const signed = signaturesOf(candidates);
      const verify: PeerChecks["verify"] = (done, queue) =>
        workers.verify(signed, (all) => done(all.every(({ isValid }) => isValid)), queue);
      urgent.checks.tryFirst("relays", { transactions: encoded, signed, verify }, checkRest);
    });
  }

  function penalizeSource(source: TransactionSource): void {
    if (source.type === "peer") options.penalize(source.sender, "invalidTransaction");
  }

  return {
    fromClient: clients.fromClient,
    urgent,
    findSeeds: createSeedFinder(workers, options.submit),
    async fromGossip(sender, encoded) {
      const all = encoded.map((bytes) => parse(bytes));
      // Checking an encrypted transaction's proof (its seal) is costly, so the ledger first prechecks that its sender can pay (S2).
      const prechecked = options.precheck?.(
        all.flatMap((each) => (each.ok && each.seal !== undefined ? [each.transaction] : [])),
        "relayed",
      );
      if (prechecked !== undefined) {
        // A proposal may name what a validator sends, and no vote may wait for the ledger, so after a short wait the checks start anyway.
        // Each validator's share of the workers' queue bounds them (M10, W11).
        const checkNow = (): void =>
          void fromPeer({ type: "peer", sender }, all, ({ hash }) => (isPendingChecked(hash) ? "known" : undefined));
        const timer = sender.type === "validator" ? setTimeout(checkNow, PRECHECK_WAIT_MS) : undefined;
        await prechecked;
        clearTimeout(timer);
      }
      return fromPeer({ type: "peer", sender }, all, (transaction) => {
        const { hash } = transaction;
        // A verified transaction that is not pending was rejected by a full pool, or superseded. If it arrives again, it must reach the
        // replica.
        return isPendingChecked(hash) || (verified.has(hash) && options.isFinal(transaction)) ? "known" : options.refusalOf(transaction);
      });
    },
    fromRequest(source, encoded) {
      // A proposal waits for these transactions, so the pool's rules do not apply.
      void fromPeer(
        source,
        encoded.map((bytes) => parse(bytes)),
        () => undefined,
      );
    },
    onAdmitted: clients.onAdmitted,
    stop() {
      isStopped = true;
      clients.stop();
    },
    get droppedBatches() {
      return droppedBatches;
    },
  };
}

/** EL1: the ledger's end of the messages. It is the only code of the engine that calls the application, and runs on the ledger's thread. */

import type { Application, ExecutableBlock } from "../../../types/application.ts";
import { assert, unreachable } from "../../../types/assert.ts";
import { recordOfBuilder } from "../../../types/blocks/builder.ts";
import type { Height, StateRoot } from "../../../types/ids.ts";
import type { KeyHolder } from "../../../types/sealing/key_holder.ts";
import type { SealingBackend } from "../../../types/sealing/sealing.ts";
import { outcomesOf } from "../../../types/transactions/receipt_column.ts";
import { restoreCandidates } from "../epochs/snapshot_part.ts";
import type {
  DutiesRequest,
  ExecutedReply,
  ExecuteRequest,
  LedgerReplies,
  LedgerReply,
  LedgerRequest,
  LedgerSummary,
  LedgerUpdate,
  UnsignedDuty,
} from "./messages.ts";
import { precheck, readSenders } from "./precheck.ts";
import { Summarizer } from "./summary.ts";

const BLANK_SIGNATURE = new Uint8Array(64);
/** EL7: what the engine has read of the state to prepare a request's later blocks. */
const PREMISES: readonly (keyof LedgerSummary)[] = ["all", "activation", "changes", "missingModules"];

export class LedgerServer {
  readonly #application: Application;
  readonly #suite: Pick<SealingBackend, "sharePoints"> | undefined;
  readonly #summarizer: Summarizer;
  /** MK45: the block that waits for the verification of its proofs. */
  #awaiting: ExecuteRequest | undefined;

  /** `suite` is needed for duties only. */
  constructor(application: Application, suite?: Pick<SealingBackend, "sharePoints">) {
    this.#application = application;
    this.#suite = suite;
    this.#summarizer = new Summarizer(application);
  }

  /** What the engine's view begins with. */
  firstUpdate(): LedgerUpdate {
    return this.#summarizer.whole();
  }

  /** EL7: `mayGoOn` is asked before each later block of a request. */
  readonly respond = (request: LedgerRequest, mayGoOn = (): boolean => true): LedgerReply => {
    switch (request.type) {
      case "execute":
        assert(this.#awaiting === undefined, "EL3: one block is with the ledger at a time");
        return this.#try(request, mayGoOn);
      case "retry":
        assert(this.#awaiting !== undefined, "only a block that waits is tried again");
        return this.#try(this.#awaiting, mayGoOn);
      case "replay":
        return this.#execute(request.block);
      case "restore": {
        const application = this.#application;
        const bidders = application.query("bidders");
        const isRestored = application.restore(request.snapshot) && restoreCandidates(request.snapshot, application.query("candidates"));
        return { type: "restored", isRestored, update: this.#summarizer.whole(bidders) };
      }
      case "precheck":
        return precheck(this.#application, request);
      case "duties":
        return this.#duties(request);
      default:
        return unreachable(request);
    }
  };

  #try(request: ExecuteRequest, mayGoOn: () => boolean): LedgerReplies["execute"] {
    const application = this.#application;
    this.#awaiting = application.query("isAwaitingProofs", request.block) ? request : undefined;
    if (this.#awaiting !== undefined) return { type: "awaiting" };
    const executed = this.#execute(request.block);
    const snapshot = request.wantsSnapshot
      ? { state: application.snapshot(), candidates: application.query("candidates").encode() }
      : undefined;
    const first = { ...executed, snapshot, senders: readSenders(application, request.senders) };
    return request.later.length === 0 ? first : { ...first, later: this.#executeLater(request, first, mayGoOn) };
  }

  /** EL7: stops before a block that the engine would not have sent in this form, had it known the results so far. */
  #executeLater({ later, senders }: ExecuteRequest, first: ExecutedReply, mayGoOn: () => boolean): readonly ExecutedReply[] {
    const application = this.#application;
    const replies: ExecutedReply[] = [];
    const roots = new Map<Height, StateRoot>();
    for (const { block, executedHeight, executedRoot } of later) {
      const { update, stateRoot } = replies.at(-1) ?? first;
      roots.set(application.height, stateRoot);
      if (PREMISES.some((name) => name in update.summary)) break;
      if ((roots.get(executedHeight) ?? executedRoot) !== executedRoot) break;
      if (!mayGoOn() || application.query("isAwaitingProofs", block)) break;
      replies.push({ ...this.#execute(block), senders: readSenders(application, senders) });
    }
    return replies;
  }

  #execute(block: ExecutableBlock): ExecutedReply {
    const { stateRoot, receipts, bundle, paid, isHeaderRequested, bidders = [] } = this.#application.execute(block);
    return {
      type: "executed",
      update: this.#summarizer.next(bidders.map(({ account }) => account)),
      stateRoot,
      outcomes: outcomesOf(receipts),
      bundle,
      paid,
      isHeaderRequested,
      biddersBefore: bidders.map(({ account, before }) => [account, recordOfBuilder(before)]),
    };
  }

  #duties({ validator, secretShare, provenHeight, knownNonces }: DutiesRequest): LedgerReplies["duties"] {
    const suite = this.#suite;
    assert(suite !== undefined, "a chain with a sealing key has a suite");
    const holder: KeyHolder = { validator, shareOf: (points) => suite.sharePoints({ secretShare, points }) };
    const due = this.#application.query("dueTransactions", holder);
    const duties: UnsignedDuty[] = [];
    for (const { nonce, height, make } of due) {
      if (height > provenHeight || knownNonces.includes(nonce)) continue;
      let signingBytes: Uint8Array | undefined;
      const bytes = make((message) => {
        signingBytes = message;
        return BLANK_SIGNATURE;
      });
      if (bytes !== undefined && signingBytes !== undefined) duties.push({ nonce, bytes, signingBytes });
    }
    return { type: "duties", duties, isAnyUnproven: due.some(({ height }) => height > provenHeight) };
  }
}

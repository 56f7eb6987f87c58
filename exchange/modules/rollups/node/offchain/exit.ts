/** OR9, OR27: the exit that needs nobody. It queues a call, posts it once it is overdue, claims, defends, and collects what the outbox owes
 *  the account. Like a verifier it stores no move. */

import { CommandFailure } from "../../../../../command/failure.ts";
import { bytesEqual } from "../../../../../types/bytes.ts";
import { exitAt, outboxCountOf, proveExit } from "../../crypto/keys.ts";
import type { Checkpoint } from "../../replica/checkpoint.ts";
import type { StepResult } from "../../replica/step.ts";
import { encodeInboxEntry, type InboxEntry, type RollupExit } from "../../wire/entries.ts";
import { ChainError, type ChainView } from "./chain.ts";
import { type DueOperation, Verifier, type VerifierParts } from "./verifier.ts";

export type ExitCall = Pick<InboxEntry, "method" | "input" | "fuel">;

export interface ExitResult {
  /** The outbox entries that were unpaid, and are paid now. */
  readonly paid: readonly (RollupExit & { readonly entry: number })[];
  /** Why the call has failed in the rollup, if it has. */
  readonly failure: string | undefined;
}

/** The inbox entries and the batches below these must have run. */
interface Goal {
  readonly inbox: number;
  readonly batches: number;
}

export class Exit {
  readonly #parts: VerifierParts;
  readonly #verifier: Verifier;
  readonly #call: InboxEntry | undefined;
  #goal: Goal | undefined;
  /** Set when the goal is reached: the account's unpaid entries, which all lie in so many batches. */
  #owed: { readonly batches: number; readonly exits: Map<number, RollupExit> } | undefined;
  #needsClaim = false;
  /** The claim that it waits for. Only the first of another account gets that chance, since its claimant could lose it on purpose. */
  #awaited: number | undefined;
  readonly #paid: ExitResult["paid"][number][] = [];
  /** Of the call, once the replica has run it. */
  #outcome: StepResult | undefined;

  /** Without a call, it has the account's entries run that wait in the inbox, and collects. */
  constructor(parts: VerifierParts, call: ExitCall | undefined) {
    this.#parts = parts;
    this.#verifier = new Verifier(parts);
    this.#call = call && { ...call, sender: parts.chain.account, asset: 0, amount: 0n };
  }

  get result(): ExitResult {
    return { paid: this.#paid, failure: this.#outcome?.outcome === "failed" ? this.#outcome.message : undefined };
  }

  /** Returns how long to pause, or undefined when all is paid and the account has no claim or dispute left. */
  async round(): Promise<number | undefined> {
    const { follower } = this.#parts;
    this.#goal ??= await this.#begin();
    const { inbox, batches } = this.#goal;
    const hasRun = (): boolean =>
      follower.replica.last.taken >= inbox &&
      follower.replica.last.batches >= batches &&
      (this.#call === undefined || this.#outcome !== undefined);
    const { view, pauseMs } = await this.#verifier.round({ claimsMax: Number(this.#needsClaim), forces: !hasRun() });
    const { final } = follower;
    if (final === undefined || !hasRun()) return pauseMs;
    this.#owed ??= await this.#findOwed(follower.replica.last);
    const { exits } = this.#owed;
    const due = await this.#dueExits(view, final, exits);
    this.#needsClaim = exits.size > due.length && (this.#needsClaim || this.#mustClaim(view, this.#owed.batches));
    if (this.#needsClaim && this.#verifier.hasStoppedClaiming && pauseMs > 0 && !this.#verifier.isInvolved(view))
      throw new CommandFailure("liveness", "the exit's claim was refuted; `rollup exit` without a method claims again, with another bond");
    if (final.batches === view.finalBatches && (await this.#verifier.send(view, due))) return 0;
    return exits.size > 0 || pauseMs === 0 || this.#verifier.isInvolved(view) ? pauseMs : undefined;
  }

  /** An equal entry that waits already is taken for the call, so a run that was interrupted before its batch can be repeated. */
  async #begin(): Promise<Goal> {
    const [{ chain, follower }, call] = [this.#parts, this.#call];
    const isCall = (entry: InboxEntry): boolean => call !== undefined && bytesEqual(encodeInboxEntry(entry), encodeInboxEntry(call));
    const view = await chain.view();
    if (view.batches < follower.replica.last.batches) throw new ChainError("behind", "A node has fewer batches than the replica.");
    let [inbox, isQueued] = [view.taken, false];
    for (let from = view.taken; from < view.queued;) {
      const page = await chain.inbox(from);
      const own = page.findLastIndex(({ sender }) => sender === chain.account);
      if (own >= 0) inbox = from + own + 1;
      isQueued ||= page.some(isCall);
      from = page.length === 0 ? view.queued : from + page.length;
    }
    if (call === undefined) return { inbox, batches: view.batches };
    // Several exits may share a follower.
    const other = follower.listener;
    follower.listener = {
      onApplied: (before, data, results) => {
        other?.onApplied(before, data, results);
        const at = data.inbox.findLastIndex(isCall);
        if (at >= 0 && before.taken + at >= view.taken) this.#outcome = results[at];
      },
    };
    if (!isQueued) await this.#queue(call, view);
    return { inbox, batches: view.batches };
  }

  async #queue(call: InboxEntry, { rollup, queued }: ChainView): Promise<void> {
    const { chain, report } = this.#parts;
    const { sender: _, ...fields } = call;
    const [result] = await chain.send([{ operation: "send", input: { rollup, ...fields } }]).catch((cause: unknown) => {
      if (!(cause instanceof ChainError)) throw cause;
      const next = "If it has arrived, `rollup exit` without a method goes on";
      throw new CommandFailure("liveness", `the call has no result: ${cause.message} ${next}`, { cause });
    });
    if (result !== "ok") throw new CommandFailure("usage", `the call was not queued (${result})`);
    report({ type: "sent", operation: "send", number: queued });
  }

  async #findOwed({ tree, batches }: Checkpoint) {
    const { chain } = this.#parts;
    const exits = new Map<number, RollupExit>();
    for (let entry = 0, count = outboxCountOf(tree); entry < count; entry++) {
      const exit = exitAt(tree, entry);
      if (exit?.to === chain.account && !(await chain.isPaid(entry))) exits.set(entry, exit);
    }
    return { batches, exits };
  }

  /** Moves what has been paid from `exits` to the result, and returns the operations for the rest that is final. */
  async #dueExits({ rollup }: ChainView, { tree }: Checkpoint, exits: Map<number, RollupExit>): Promise<readonly DueOperation[]> {
    const due: DueOperation[] = [];
    for (const [entry, exit] of exits) {
      if (entry >= outboxCountOf(tree)) break;
      if (await this.#parts.chain.isPaid(entry)) {
        exits.delete(entry);
        this.#paid.push({ ...exit, entry });
      } else due.push({ operation: "exit", input: { rollup, entry, proof: proveExit(tree, entry) }, key: `exit ${entry}` });
    }
    return due;
  }

  #mustClaim({ claims, finalBatches }: ChainView, needed: number): boolean {
    const { replica } = this.#parts.follower;
    const covering = claims.filter(
      ({ batches, steps, root }) =>
        batches >= needed && steps >= replica.first.steps && steps <= replica.last.steps && replica.rootAt(steps) === root,
    );
    this.#awaited ??= covering[0]?.claim;
    return finalBatches < needed && !covering.some(({ claim }) => claim === this.#awaited);
  }
}

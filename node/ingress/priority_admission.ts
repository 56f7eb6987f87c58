/** Lets our clients' priority transactions, such as cancels, bypass admission control and the queue of signature checks (W7). The replica
 *  sets the bounds (FE7), and this file counts the transactions that have not reached it yet. A transaction takes room only after its
 *  signature is verified, so a forger takes none.
 *
 *  A request's signatures are verified in *rounds* that grow with its successes, and the first wasted check ends its priority. So a flood
 *  of forged cancels costs one check per request. A *group* is a kind of priority operation, and each has its own bound. */

import type { ParsedTransaction, SignatureCheck } from "../../types/application.ts";
import type { PriorityCapacity } from "../../types/transactions/priority.ts";
import type { PriorityChecks } from "./priority_checks.ts";

/** Requests prechecks for unverified transactions. Returns undefined if they are there already, and otherwise a promise (M10). */
export type Prechecker = (transactions: readonly ParsedTransaction[], source?: "relayed") => Promise<void> | undefined;

/** A priority transaction with a valid signature. It takes room until `leave`. */
export interface PriorityPass {
  leave(): void;
}

/** A client's transaction that may have priority. `isRefused`: admission control has refused it. */
export interface Applicant {
  readonly candidate: { readonly transaction: ParsedTransaction; readonly signature: SignatureCheck | undefined };
  readonly isRefused: boolean;
  priority: PriorityPass | "forged" | "ordinary" | "undecided";
}

/** The priority transactions of one RPC request. */
export interface PriorityRequest<Each> {
  /** Queues the applicant and marks it "undecided", if it may have priority. */
  offer(applicant: Each): void;
  /** Starts the next round of signature checks, unless one is running. */
  advance(): void;
}

/** A round verifies at most 1 + CHECKS_PER_PASS × (the request's transactions that have passed). So extra checks are paid for by fees. */
const CHECKS_PER_PASS = 8;
/** The pass of a transaction that admission control accepted, and has therefore counted already. */
const NO_ROOM_TAKEN: PriorityPass = { leave: () => undefined };

export class PriorityAdmission {
  readonly checks: PriorityChecks;
  /** How many transactions have passed here although admission control had refused them. */
  pastLimitCount = 0;
  readonly #roomFor: (transaction: ParsedTransaction) => PriorityCapacity | undefined;
  readonly #precheck: Prechecker | undefined;
  /** Counts the passes in use, under three names each: group; group and sender; sender and nonce. */
  readonly #entering = new Map<string, number>();

  constructor(checks: PriorityChecks, roomFor: (transaction: ParsedTransaction) => PriorityCapacity | undefined, precheck?: Prechecker) {
    this.#precheck = precheck;
    this.checks = checks;
    this.#roomFor = roomFor;
  }

  /** `onDecided` gets the applicants that are no longer undecided. */
  request<Each extends Applicant>(onDecided: (applicants: readonly Each[]) => void): PriorityRequest<Each> {
    const { checks } = this;
    const queue: Each[] = [];
    // Set after the first wasted check, which ends priority for the request. One check costs about as much as the request itself.
    let hasWasted = false;
    /** The applicant for which a module's hook has verified signatures. That work is wasted unless it passes, so no other applicant is
     *  examined until it is decided. */
    let costly: Each | undefined;
    /** The applicants at the end of the queue that were not examined yet. */
    let unexaminedCount = 0;
    let passedCount = 0;
    let isChecking = false;

    /** Whether the applicant has priority and room. Also records whether asking cost signature checks. */
    const examine = (applicant: Each): boolean => {
      const before = checks.hookSignatureCount;
      const hasRoom = this.#namesIfRoom(applicant) !== undefined;
      if (checks.hookSignatureCount === before) return hasRoom;
      if (hasRoom) costly = applicant;
      else hasWasted = true;
      return hasRoom;
    };

    /** Takes the next round from the queue. `checked` get a signature check, and the rest of `taken` become ordinary. */
    const takeRound = (): { readonly taken: Each[]; readonly checked: Each[] } => {
      const checked = new Map<string, Each>();
      let count = 0;
      for (; count < queue.length && checked.size <= CHECKS_PER_PASS * passedCount; count++) {
        const applicant = queue[count] as Each;
        const isNew = count >= queue.length - unexaminedCount;
        if (isNew && costly !== undefined) break;
        if (isNew) unexaminedCount--;
        // Only one transaction per sender and nonce can pay, so only one gets a check (M2).
        const name = nonceNameOf(applicant);
        if (hasWasted || checked.has(name)) continue;
        if (isNew ? examine(applicant) : !applicant.isRefused || this.#namesIfRoom(applicant) !== undefined) checked.set(name, applicant);
      }
      return { taken: queue.splice(0, count), checked: [...checked.values()] };
    };

    const advance = (): void => {
      if (isChecking || queue.length === 0) return;
      isChecking = true;
      // A precheck stops asking modules after a costly transaction, so the applicants behind it need another.
      const unasked = costly === undefined && !hasWasted ? queue.slice(queue.length - unexaminedCount) : [];
      const prechecked = this.#precheck?.(unasked.map(({ candidate }) => candidate.transaction));
      if (prechecked === undefined) checkRound();
      else void prechecked.then(checkRound);
    };

    const checkRound = (): void => {
      const { taken, checked } = takeRound();
      const signatures = checked.map(({ candidate }) => candidate.signature as SignatureCheck);
      checks.verify(signatures, (verdicts = []) => {
        for (const applicant of taken) applicant.priority = "ordinary";
        for (const [index, { isValid }] of verdicts.entries()) {
          const applicant = checked[index] as Each;
          applicant.priority = isValid ? this.#pass(applicant) : "forged";
          if (typeof applicant.priority === "object") passedCount++;
          hasWasted ||= !isValid;
        }
        hasWasted ||= verdicts.length < checked.length || costly?.priority === "ordinary";
        if (costly?.priority !== "undecided") costly = undefined;
        isChecking = false;
        onDecided(taken);
        advance();
      });
    };

    function offer(applicant: Each): void {
      const { signature } = applicant.candidate;
      if (hasWasted || signature === undefined) return;
      if (!applicant.isRefused && (!checks.isBacklogged || checks.isBehind([signature]))) return;
      if (costly !== undefined || unexaminedCount > 0) unexaminedCount++;
      else if (!examine(applicant)) return;
      applicant.priority = "undecided";
      queue.push(applicant);
    }

    return { offer, advance };
  }

  /** Grants priority after a valid signature, unless other transactions took the room during the check. */
  #pass(applicant: Applicant): PriorityPass | "ordinary" {
    if (!applicant.isRefused) return NO_ROOM_TAKEN;
    const names = this.#namesIfRoom(applicant);
    if (names === undefined) return "ordinary";
    this.pastLimitCount++;
    this.#add(names, 1);
    return { leave: () => this.#add(names, -1) };
  }

  /** The names under which the applicant would be counted; undefined if it has no priority or a bound is reached. */
  #namesIfRoom(applicant: Applicant): readonly string[] | undefined {
    const { transaction } = applicant.candidate;
    const room = this.#roomFor(transaction);
    if (room === undefined) return undefined;
    const names = [room.group, `${room.group}/${transaction.sender}`, nonceNameOf(applicant)] as const;
    const isFull = this.#countOf(names[0]) >= room.ofGroup || this.#countOf(names[1]) >= room.ofSender;
    return isFull || this.#countOf(names[2]) > 0 ? undefined : names;
  }

  #countOf(name: string): number {
    return this.#entering.get(name) ?? 0;
  }

  #add(names: readonly string[], change: 1 | -1): void {
    for (const name of names) {
      const count = this.#countOf(name) + change;
      if (count === 0) this.#entering.delete(name);
      else this.#entering.set(name, count);
    }
  }
}

const nonceNameOf = ({ candidate: { transaction } }: Applicant): string => `${transaction.sender} ${transaction.nonce}`;

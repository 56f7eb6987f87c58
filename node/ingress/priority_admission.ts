/** W7: lets our clients' priority transactions past admission control and past the queue of signature checks. The bounds are the replica's
 *  (FE7); this counts what is on its way there. A signature is checked before its transaction takes any room, so a forger takes none. */

import type { ParsedTransaction, SignatureCheck } from "../../types/application.ts";
import type { PriorityCapacity } from "../../types/transactions/priority.ts";
import type { PriorityChecks } from "./priority_checks.ts";

/** M10: has the ledger precheck transactions whose signatures are not checked yet. Returns undefined if that is done already. */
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
  /** Makes it "undecided" if it may have priority. */
  offer(applicant: Each): void;
  /** Starts to check what was offered. */
  advance(): void;
}

/** A request's first check runs alone. Each transaction that passes, and so pays, lets so many more run together. */
const CHECKS_PER_PASS = 8;
/** Admission control has counted what it has not refused. */
const NO_ROOM_TAKEN: PriorityPass = { leave: () => undefined };

export class PriorityAdmission {
  readonly checks: PriorityChecks;
  /** Transactions since the start that admission control had refused. */
  pastLimitCount = 0;
  readonly #roomFor: (transaction: ParsedTransaction) => PriorityCapacity | undefined;
  readonly #precheck: Prechecker | undefined;
  /** By group, by group and sender, and by sender and nonce. */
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
    // A check costs about as much as a request, so one wasted check for each request gives a forger nothing.
    let hasWasted = false;
    /** A hook has checked signatures for it. They are wasted unless it passes, so no other is examined until then. */
    let costly: Each | undefined;
    /** The applicants at the end of the queue that were not examined yet. */
    let unexaminedCount = 0;
    let passedCount = 0;
    let isChecking = false;

    const examine = (applicant: Each): boolean => {
      const before = checks.hookSignatureCount;
      const hasRoom = this.#namesIfRoom(applicant) !== undefined;
      if (checks.hookSignatureCount === before) return hasRoom;
      if (hasRoom) costly = applicant;
      else hasWasted = true;
      return hasRoom;
    };

    const takeRound = (): { readonly taken: Each[]; readonly checked: Each[] } => {
      const checked = new Map<string, Each>();
      let count = 0;
      for (; count < queue.length && checked.size <= CHECKS_PER_PASS * passedCount; count++) {
        const applicant = queue[count] as Each;
        const isNew = count >= queue.length - unexaminedCount;
        if (isNew && costly !== undefined) break;
        if (isNew) unexaminedCount--;
        // M2: of those with one nonce only one pays, so only one gets a check here.
        const name = nonceNameOf(applicant);
        if (hasWasted || checked.has(name)) continue;
        if (isNew ? examine(applicant) : !applicant.isRefused || this.#namesIfRoom(applicant) !== undefined) checked.set(name, applicant);
      }
      return { taken: queue.splice(0, count), checked: [...checked.values()] };
    };

    const advance = (): void => {
      if (isChecking || queue.length === 0) return;
      isChecking = true;
      // The ledger has not asked the modules about those behind a costly one.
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

  /** The signature is valid. Others may have taken the room during its check. */
  #pass(applicant: Applicant): PriorityPass | "ordinary" {
    if (!applicant.isRefused) return NO_ROOM_TAKEN;
    const names = this.#namesIfRoom(applicant);
    if (names === undefined) return "ordinary";
    this.pastLimitCount++;
    this.#add(names, 1);
    return { leave: () => this.#add(names, -1) };
  }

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

/** CO1 Follows one simulated chain, and picks from its blocks the inputs to time and to crowd. */

import type { ExecutedOperation } from "../../chaos/combined/operations.ts";
import { operation } from "../../chaos/workload/sending.ts";
import type { LedgerOptions } from "../../ledger/ledger.ts";
import type { AccountId } from "../../types/ids.ts";
import type { ObservedBlock } from "../combined/observe.ts";
import { Bench } from "./bench.ts";
import { type CrowdPlan, planCrowd, runCrowd } from "./crowd.ts";
import { transfersPerGasMaxOf } from "./exceptions.ts";
import { findSlowHooks } from "./hooks.ts";
import { type Input, inputOf, readdress, vary } from "./inputs.ts";
import { FIRST_STRANGER, SECOND_STRANGER, sendingOf } from "./strangers.ts";
import type { TableValidator } from "./tables.ts";
import type { Subject, Timer } from "./timing.ts";

/** What the chains of one check share. */
export interface Examination {
  readonly timer: Timer;
  readonly judge: TableValidator;
  isWanted(operation: string): boolean;
  /** How often each operation has had each result, by "name result". */
  readonly seen: Map<string, number>;
  /** The operations of which a success was timed, and those that a crowd has sent. */
  readonly timed: Set<string>;
  readonly crowded: Set<string>;
  /** By the operation of the crowd. */
  readonly slowHooks: Map<string, string>;
}

interface Success {
  readonly name: string;
  readonly sender: AccountId;
  readonly input: Input;
}

/** Later successes meet fuller states. */
const SUCCESSES_EXAMINED = [1, 2, 4, 16, 64, 256];
/** Of each operation, a stranger repeats so many successes of the sender that it imitates. */
const HISTORY_MAX = 3;

export class Examiner {
  readonly #shared: Examination;
  readonly #bench: Bench;
  readonly #histories = new Map<AccountId, Success[]>();
  /** By name, the last success that was examined. */
  readonly #examples = new Map<string, Success>();

  constructor(shared: Examination, options: LedgerOptions, { block }: ObservedBlock) {
    this.#shared = shared;
    this.#bench = new Bench(options, block);
  }

  follow(observed: ObservedBlock): void {
    const bench = this.#bench;
    const restore = (): void => bench.align(observed.ledger, observed.block);
    const plans: CrowdPlan[] = [];
    restore();
    for (const [at, executed] of observed.operations.entries()) {
      const isDue = this.#isDue(executed);
      if (isDue && executed.slots.length === 0) this.#timeWhole(executed, restore);
      if (executed.slots.length === 0) continue;
      if (isDue) this.#time(executed, observed.operations.slice(0, at));
      if (executed.result !== "ok") continue;
      if (isDue && !this.#shared.timed.has(executed.name)) {
        bench.beginBlock();
        this.#time(executed, observed.operations.slice(0, at));
        restore();
      }
      if (isDue) plans.push(...this.#plan(executed));
      this.#remember(executed);
    }
    for (const plan of plans) this.#crowd(plan, restore);
    bench.follow();
  }

  #isDue({ name, result }: ExecutedOperation): boolean {
    const { seen, timed } = this.#shared;
    const count = (seen.get(`${name} ${result}`) ?? 0) + 1;
    seen.set(`${name} ${result}`, count);
    return this.#shared.isWanted(name) && (result === "ok" ? SUCCESSES_EXAMINED.includes(count) || !timed.has(name) : count === 1);
  }

  #remember({ name, sender, slots }: ExecutedOperation): void {
    const history = this.#histories.get(sender) ?? [];
    this.#histories.set(sender, history);
    if (history.filter((each) => each.name === name).length < HISTORY_MAX) history.push({ name, sender, input: this.#inputOf(slots) });
  }

  #time({ name, sender, slots, result, transaction }: ExecutedOperation, earlier: readonly ExecutedOperation[]): void {
    const { timer, timed } = this.#shared;
    const [bench, subject, input] = [this.#bench, this.#subjectOf(name), this.#inputOf(slots)];
    const repeats = (): boolean => bench.scope(() => bench.send({ sender, slots: input.slots })) === result;
    bench.scope(() => {
      // It may need what came before it in its block.
      const needed = repeats() ? [] : earlier.filter((each) => each.result === "ok" && each.slots.length > 0);
      for (const each of needed) bench.send({ sender: each.sender, slots: this.#inputOf(each.slots).slots });
      if (result !== "ok") timer.time(bench, subject, { sender, slots: input.slots });
      else if (repeats()) {
        timer.timeWithMutants(bench, subject, { sender, input });
        timed.add(name);
      } else if (transaction.sealed === undefined && bench.attempt(transaction).outcome.code === 0) {
        // Such as a revival, whose sender has no account yet.
        timer.timeAsSent(bench, subject, transaction);
        timed.add(name);
      }
    });
  }

  /** At most one for each operation. */
  #plan({ name, sender, slots }: ExecutedOperation): readonly CrowdPlan[] {
    const { judge, crowded } = this.#shared;
    const input = this.#inputOf(slots);
    this.#examples.set(name, { name, sender, input });
    const setUp = (this.#histories.get(sender) ?? []).map((each) => each.input);
    const plan = crowded.has(name) ? undefined : planCrowd(this.#bench, judge, name, { author: sender, setUp, input });
    if (plan !== undefined) crowded.add(name);
    return plan === undefined ? [] : [plan];
  }

  /** No undo scope covers a transaction in a module's own encoding, so each run needs a restore. */
  #timeWhole({ name, result, transaction }: ExecutedOperation, restore: () => void): void {
    const { timer, timed } = this.#shared;
    if (result === "ok" && timed.has(name)) return;
    timer.timeAsSent(this.#bench, this.#subjectOf(name), transaction, restore);
    restore();
    if (result === "ok") timed.add(name);
  }

  /** Times the plan's operation, the others of its module and a transfer on the crowded state, and then runs the hooks. */
  #crowd(plan: CrowdPlan, restore: () => void): void {
    const { timer, judge, slowHooks } = this.#shared;
    const bench = this.#bench;
    const crowd = (): readonly AccountId[] => {
      restore();
      return runCrowd(bench, judge, plan);
    };
    const strangers = crowd();
    const state = `after a crowd of ${plan.name}`;
    // The first stranger has its rows, and the last may have found no room.
    for (const at of [0, strangers.length - 1]) {
      const sender = strangers[at] as AccountId;
      const input = this.#inputOf(sendingOf(plan, vary(plan.input, plan.field, at), sender).slots);
      timer.timeWithMutants(bench, this.#subjectOf(plan.name, state), { sender, input });
    }
    for (const { name, sender, input } of this.#examples.values()) {
      if (name === plan.name || name.split(".")[0] !== plan.name.split(".")[0]) continue;
      const { slots } = readdress(input, { from: sender, to: FIRST_STRANGER });
      timer.time(bench, this.#subjectOf(name, state), { sender: FIRST_STRANGER, slots });
      timer.time(bench, this.#subjectOf(name, state), { sender, slots: input.slots });
    }
    const transfer = operation("transfer", { asset: bench.options.genesis.parameters.feeAsset, account: SECOND_STRANGER, amount: 1n });
    timer.timeInBlocks(bench, this.#subjectOf("ledger.transfer", state), { sender: FIRST_STRANGER, slots: [transfer] });
    const slow = findSlowHooks(bench, timer, crowd);
    if (slow !== undefined) slowHooks.set(plan.name, slow);
  }

  #subjectOf(name: string, state = ""): Subject {
    const active = this.#bench.ledger.modules.active.map(({ api }) => api.name);
    return { name, state, transfersPerGasMax: transfersPerGasMaxOf(name, active) };
  }

  #inputOf(slots: ExecutedOperation["slots"]): Input {
    return inputOf(
      slots,
      this.#bench.options.modules.map(({ api }) => api),
    );
  }
}

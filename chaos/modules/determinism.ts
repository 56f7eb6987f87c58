/** Exposes a handler that is not deterministic, in words for its author. DM4 No handler reads a clock or random numbers of the host. DM5 Each call
 *  of an application's handler is recorded, and replayed on a second evaluation of its file, which has top-level variables of its own. */

import { type ApplicationHandlers, applicationState, type HookContext } from "../../ledger/modules/application.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import type { Values } from "../../types/modules/declaration.ts";
import { type BoundHandler, type Divergence, deliver, type RecordedCall, recordCall, replayCall } from "./call_log.ts";
import { describeOperation } from "./counterexample.ts";
import type { DeclaredModule } from "./declared.ts";
import type { HostRead } from "./host_reads.ts";
import { WATCHDOG } from "./watchdog.ts";

/** One call of an operation's handler, or of a hook. */
export interface HandlerCall {
  readonly module: string;
  readonly name: string;
  /** Undefined for a hook. */
  readonly input: Values | undefined;
  readonly call: RecordedCall<HookContext>;
}

type Called = Omit<HandlerCall, "call">;
type Replay = HandlerCall & NonNullable<DeclaredModule["handlers"]>;

const HOOKS = ["activate", "beginBlock", "endBlock"] as const;
const QUOTE_LENGTH_MAX = 300;

export class DeterminismCheck {
  /** The first finding, as a message. */
  finding: string | undefined;
  /** The call that caused `finding`, if one was running. */
  origin: FindingOrigin | undefined;
  replays = 0;
  /** The calls of `activate`, and those during `withLateReplays`. */
  readonly calls: Replay[] = [];
  /** False: each call is replayed at once. */
  #isDeferring = false;
  #running: (Called & { readonly call: { readonly context: HookContext } }) | undefined;

  /** What the auditor runs for this module. */
  stateOf({ state, model, handlers }: DeclaredModule): ModuleState {
    if (handlers === undefined || model !== undefined) return model ?? state;
    const { original } = handlers;
    const { api } = state;
    const watch = (name: string, input: Values | undefined, context: HookContext) =>
      this.#watch({ module: api.name, name, input, ...handlers }, context);
    const execute = Object.keys(api.operations).map((name) => [name, (input: Values, context: HookContext) => watch(name, input, context)]);
    const hooks = HOOKS.filter((name) => original[name] !== undefined).map((name) => [
      name,
      (context: HookContext) => watch(name, undefined, context),
    ]);
    return applicationState(api, { ...original, ...Object.fromEntries(hooks), execute: Object.fromEntries(execute) });
  }

  /** Runs `act`, and only then replays its calls: backwards on the copy, and forwards on the original. A variable that is set once, or that only
   *  another operation reads, then has another value than in the recorded call. */
  withLateReplays(act: () => void): void {
    const from = this.calls.length;
    this.#isDeferring = true;
    act();
    this.#isDeferring = false;
    WATCHDOG.watchSteps(this.#replayLate(this.calls.slice(from)));
  }

  *#replayLate(deferred: readonly Replay[]): Generator<void> {
    for (const replay of deferred.toReversed()) yield this.#replay(replay, replay.copy);
    for (const replay of deferred) yield this.#replay(replay, replay.original);
  }

  noteHostRead(handler: string, { kind, call, site }: HostRead): void {
    const [what, why, instead] = kind === "clock" ? CLOCK : RANDOM;
    const called = this.#running === undefined ? "" : describeCall(this.#running);
    if (this.finding === undefined && this.#running !== undefined) this.origin = originOf(this.#running);
    this.finding ??= `${handler} ${what}: it calls ${call} ${site}. ${why} ${instead}${called}`;
  }

  #watch(given: Omit<Replay, "call">, context: HookContext): unknown {
    this.#running = { ...given, call: { context } };
    const replay = { ...given, call: recordCall(bindHandler(given.original, given), context) };
    if (!this.#isDeferring) this.#replay(replay, replay.copy);
    if (this.#isDeferring || (given.name === "activate" && given.input === undefined)) this.calls.push(replay);
    this.#running = undefined;
    return deliver(replay.call.outcome);
  }

  #replay(replay: Replay, on: ApplicationHandlers): void {
    this.replays++;
    const divergence = this.finding === undefined ? replayCall(bindHandler(on, replay), replay.call) : undefined;
    if (divergence === undefined) return;
    if (this.finding === undefined) this.origin = originOf(replay);
    this.finding ??=
      `${replay.module}.${replay.name} depends on something outside its tables, such as a variable at the top of its file. ` +
      `${describeDivergence(divergence)} A variable is not rolled back, is lost at a restart and is in no snapshot, so validators would ` +
      `disagree. Keep the value in a table; a table with an empty key holds a single value.${describeCall(replay)}`;
  }
}

export function bindHandler(handlers: ApplicationHandlers, { name, input }: Omit<Called, "module">): BoundHandler<HookContext> {
  if (input === undefined) return (context) => void handlers[name as (typeof HOOKS)[number]]?.(context as never);
  return (context) => handlers.execute[name]?.(structuredClone(input), context as never);
}

export const describeDivergence = ({ recorded, replayed }: Divergence): string =>
  `It ran twice with the same input, block and table contents. First it ${quote(recorded)}, and then it ${quote(replayed)}.`;

/** A hook has neither `sender` nor `operation`. */
export interface FindingOrigin {
  readonly height: number;
  readonly sender?: string;
  readonly operation?: string;
}

export function originOf({ name, input, call }: Parameters<typeof describeCall>[0]): FindingOrigin {
  const { height, sender = "" } = call.context as HookContext & { readonly sender?: string };
  return input === undefined ? { height } : { height, sender, operation: name };
}

/** DB1: the height, sender and input, on a new line. */
export function describeCall({ module, name, input, call }: Called & { readonly call: { readonly context: HookContext } }): string {
  const { height, sender = "" } = call.context as HookContext & { readonly sender?: string };
  if (input === undefined) return `\n  The hook ran at height ${height}.`;
  return `\n  The operation: at height ${height}, ${describeOperation({ sender, name: `${module}.${name}`, input })}`;
}

const CLOCK = [
  "reads the clock",
  "Every validator would see another time, so their state roots would differ.",
  "Use timeMs or height from the handler's context, which are the same on all validators.",
] as const;

const RANDOM = [
  "draws random numbers",
  "Every validator would draw other numbers, so their state roots would differ.",
  "Pass the value in as a field of the operation. If no sender may choose it, let several senders commit to secrets and hash what they reveal.",
] as const;

const quote = (text: string): string => (text.length <= QUOTE_LENGTH_MAX ? text : `${text.slice(0, QUOTE_LENGTH_MAX)}…`);

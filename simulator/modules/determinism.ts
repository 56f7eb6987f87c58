/** Exposes a handler that is not deterministic, in words for its author. DM4 No handler reads a clock or random numbers of the host. DM5 Each call
 *  of an application's handler is recorded, and replayed on a second evaluation of its file, which has top-level variables of its own. */

import { type ApplicationHandlers, applicationState, type HookContext } from "../../ledger/modules/application.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import type { Values } from "../../types/modules/declaration.ts";
import { type BoundHandler, deliver, describeValue, type RecordedCall, recordCall, replayCall } from "./call_log.ts";
import type { DeclaredModule } from "./declared.ts";
import type { HostRead } from "./host_reads.ts";

interface Replay {
  readonly handler: string;
  readonly input: Values | undefined;
  readonly call: RecordedCall<HookContext>;
  readonly original: BoundHandler<HookContext>;
  readonly copy: BoundHandler<HookContext>;
}

const HOOKS = ["activate", "beginBlock", "endBlock"] as const;
const QUOTE_LENGTH_MAX = 300;

export class DeterminismCheck {
  /** The first finding, as a message. */
  finding: string | undefined;
  /** Undefined: each call is replayed at once. */
  #deferred: Replay[] | undefined;

  /** What the auditor runs for this module. */
  stateOf({ state, model, handlers }: DeclaredModule): ModuleState {
    if (handlers === undefined) return model ?? state;
    const { original, copy } = handlers;
    const { api } = state;
    const execute = Object.keys(api.operations).map((name) => {
      const bind = (all: ApplicationHandlers, input: Values) => (context: HookContext) =>
        all.execute[name]?.(structuredClone(input), context as never);
      const watched = (input: Values, context: HookContext) =>
        this.#watch({ handler: `${api.name}.${name}`, input, original: bind(original, input), copy: bind(copy, input) }, context);
      return [name, watched];
    });
    const hooks = HOOKS.filter((name) => original[name] !== undefined).map((name) => {
      const bind = (all: ApplicationHandlers) => (context: HookContext) => void all[name]?.(context as never);
      const watched = (context: HookContext) =>
        this.#watch({ handler: `${api.name}.${name}`, input: undefined, original: bind(original), copy: bind(copy) }, context);
      return [name, watched];
    });
    return applicationState(api, { ...original, ...Object.fromEntries(hooks), execute: Object.fromEntries(execute) });
  }

  /** Runs `act`, and only then replays its calls: backwards on the copy, and forwards on the original. A variable that is set once, or that only
   *  another operation reads, then has another value than in the recorded call. */
  withLateReplays(act: () => void): void {
    const deferred: Replay[] = [];
    this.#deferred = deferred;
    act();
    this.#deferred = undefined;
    for (const replay of deferred.toReversed()) this.#replay(replay, replay.copy);
    for (const replay of deferred) this.#replay(replay, replay.original);
  }

  noteHostRead(handler: string, { kind, call, site }: HostRead): void {
    const [what, why, instead] = kind === "clock" ? CLOCK : RANDOM;
    this.finding ??= `${handler} ${what}: it calls ${call} ${site}. ${why} ${instead}`;
  }

  #watch(given: Omit<Replay, "call">, context: HookContext): unknown {
    const replay = { ...given, call: recordCall(given.original, context) };
    if (this.#deferred === undefined) this.#replay(replay, replay.copy);
    else this.#deferred.push(replay);
    return deliver(replay.call.outcome);
  }

  #replay({ handler, input, call }: Replay, on: BoundHandler<HookContext>): void {
    const divergence = this.finding === undefined ? replayCall(on, call) : undefined;
    if (divergence === undefined) return;
    const called = input === undefined ? "" : ` with ${quote(describeValue(input))}`;
    this.finding ??=
      `${handler} depends on something outside its tables, such as a variable at the top of its file. It ran twice${called}, with the same ` +
      `sender, block and table contents. First it ${quote(divergence.recorded)}, and then it ${quote(divergence.replayed)}. A variable is not ` +
      "rolled back, is lost at a restart and is in no snapshot, so validators would disagree. Keep the value in a table; a table with an empty " +
      "key holds a single value.";
  }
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

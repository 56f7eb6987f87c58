/** Loads the files of users' strategies. Loading is asynchronous and a run is not, so a driver loads them first, in each thread. */

import { CommandFailure, isError, messageOf, usageFailure } from "../../command/failure.ts";
import { describeLoadError, describeThrown, isFile } from "../../node/modules/user_file.ts";
import { assert } from "../../types/assert.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { isStrategyFile, type StrategyFile, strategyNameOf } from "../scenario/strategies.ts";
import { createDefined, type DefinedStrategy } from "./defined_strategy.ts";
import { defineStrategy, type StrategyDefinition } from "./definition.ts";
import { importAnew, requireAnew, withoutQueries } from "./fresh_modules.ts";
import type { Strategy } from "./strategy.ts";

/** The user's strategy is at fault, and not the cluster. */
export class StrategyError extends CommandFailure {
  constructor(message: string) {
    super("usage", message);
  }
}

export interface FileParts {
  readonly onError: (error: StrategyError) => void;
  /** The strategy has used its context after its hook returned, so perhaps after the run. */
  readonly onLateUse: (error: StrategyError) => void;
  /** Runs each call of a hook. */
  readonly observeHook?: Observe | undefined;
  /** Runs each evaluation of the file at a start of its validator. */
  readonly observeFile?: Observe | undefined;
}

/** `what` names the user's code that `act` runs. */
type Observe = (what: string, act: () => void) => void;

const UNOBSERVED: Observe = (_, act) => act();

const SENDS_PER_VIEW_MAX = 100_000;

const loaded = new Map<StrategyFile, StrategyDefinition>();

/** `file` is absolute. Each call imports it anew. Throws CommandFailure "usage". */
export async function loadStrategyFile(file: StrategyFile): Promise<void> {
  if (!isFile(file)) throw usageFailure(`${file}: there is no such strategy file`);
  try {
    loaded.set(file, definitionIn(await importAnew(file)));
  } catch (cause) {
    throw new CommandFailure("usage", describeLoadFailure(file, cause), { cause });
  }
}

/** Throws CommandFailure "usage". */
export async function loadStrategyFiles(scenarios: readonly Scenario[]): Promise<void> {
  for (const file of strategyFilesOf(scenarios)) await loadStrategyFile(file);
}

export function strategyFilesOf(scenarios: readonly Scenario[]): readonly StrategyFile[] {
  const roles = scenarios.flatMap((scenario) => [scenario, ...(scenario.clusters ?? [])]).flatMap(({ byzantine }) => byzantine);
  return [...new Set(roles.map(({ strategy }) => strategy).filter(isStrategyFile))];
}

/** EF5: nothing of the strategy outlasts its validator's process, whether that is real or simulated. */
export function createFileStrategy(file: StrategyFile, parts: FileParts): Strategy {
  const definition = loaded.get(file);
  assert(definition !== undefined, "the driver has loaded the strategy's file");
  const { onError, observeFile = UNOBSERVED } = parts;
  let current = createLife(file, definition, parts);
  return {
    onStart() {
      try {
        observeFile(`the file of the strategy ${strategyNameOf(file)}`, () => {
          const exported = requireAnew(file);
          current = createLife(file, exported === undefined ? definition : definitionIn(exported), parts);
        });
      } catch (cause) {
        onError(new StrategyError(describeLoadFailure(file, cause)));
      }
    },
    beforeVote: (...given) => current.beforeVote(...given),
    onSend: (...given) => current.onSend(...given),
    onReceive: (...given) => current.onReceive(...given),
    onView: (...given) => current.onView(...given),
  };
}

function definitionIn({ strategy }: Readonly<Record<string, unknown>>): StrategyDefinition {
  if (strategy === undefined) throw usageFailure("it has no export strategy; write: export const strategy = defineStrategy({ … })");
  return defineStrategy(strategy as StrategyDefinition);
}

const describeLoadFailure = (file: StrategyFile, cause: unknown): string =>
  `${file}: ${cause instanceof CommandFailure ? cause.message : withoutQueries(describeLoadError(cause))}`;

function createLife(file: StrategyFile, definition: StrategyDefinition, parts: FileParts): DefinedStrategy {
  const { onError, onLateUse, observeHook = UNOBSERVED } = parts;
  const subject = `the strategy ${strategyNameOf(file)}`;
  const observed = <First, Context>(name: string, hook: ((first: First, context: Context) => void) | undefined) =>
    hook && ((first: First, context: Context) => observeHook(`${name} of ${subject}`, () => refusePromise(hook(first, context))));
  const describe = (error: unknown): string => (isError(error) ? withoutQueries(describeThrown(error, file)) : messageOf(error));
  const { memory, onSend, onReceive, onView } = definition;
  let hasFailed = false;
  return createDefined(
    { memory, onSend: observed("onSend", onSend), onReceive: observed("onReceive", onReceive), onView: observed("onView", onView) },
    {
      sendsPerViewMax: SENDS_PER_VIEW_MAX,
      onThrow(error, hook) {
        hasFailed = true;
        onError(new StrategyError(`${subject} threw in ${hook}: ${describe(error)}`));
      },
      onLateUse(error) {
        if (hasFailed) return;
        hasFailed = true;
        onLateUse(new StrategyError(`${subject} acted too late: ${describe(error)}`));
      },
    },
  );
}

/** A plain function may still return the result of an async one, whose actions would come too late. */
function refusePromise(result: unknown): void {
  if (!(result instanceof Promise)) return;
  // The error below is its cause, and is reported in its place.
  result.catch(() => undefined);
  throw new TypeError("it returned a promise, but hooks are synchronous; delay and send take a time");
}

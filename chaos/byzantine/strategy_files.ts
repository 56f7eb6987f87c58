/** Loads the files of users' strategies. Loading is asynchronous and a run is not, so a driver loads them first, in each thread. */

import { statSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { CommandFailure, isError, messageOf, usageFailure } from "../../command/failure.ts";
import { describeLoadError, describeThrown, importFile, isFile } from "../../node/modules/user_file.ts";
import { assert } from "../../types/assert.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { isStrategyFile, type StrategyFile, strategyNameOf } from "../scenario/strategies.ts";
import { createDefined } from "./defined_strategy.ts";
import { defineStrategy, type StrategyDefinition } from "./definition.ts";
import type { Strategy } from "./strategy.ts";

/** The user's strategy is at fault, and not the cluster. */
export class StrategyError extends CommandFailure {
  constructor(message: string) {
    super("usage", message);
  }
}

export interface FileParts {
  readonly onError: (error: StrategyError) => void;
  /** Runs each call of the user's code. `what` names it. */
  readonly observe?: ((what: string, act: () => void) => void) | undefined;
}

const SENDS_PER_VIEW_MAX = 100_000;

const loaded = new Map<StrategyFile, StrategyDefinition>();

/** `file` is absolute. It is imported anew once it has changed. Throws CommandFailure "usage". */
export async function loadStrategyFile(file: StrategyFile): Promise<void> {
  if (!isFile(file)) throw usageFailure(`${file}: there is no such strategy file`);
  try {
    const { strategy } = await importFile(`${pathToFileURL(file).href}?modified=${statSync(file).mtimeMs}`);
    if (strategy === undefined) throw usageFailure("it has no export strategy; write: export const strategy = defineStrategy({ … })");
    loaded.set(file, defineStrategy(strategy as StrategyDefinition));
  } catch (cause) {
    throw new CommandFailure("usage", `${file}: ${cause instanceof CommandFailure ? cause.message : describeLoadError(cause)}`, { cause });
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

export function createFileStrategy(file: StrategyFile, { onError, observe = (_, act) => act() }: FileParts): Strategy {
  const definition = loaded.get(file);
  assert(definition !== undefined, "the driver has loaded the strategy's file");
  const observed = <First, Context>(name: string, hook: ((first: First, context: Context) => void) | undefined) =>
    hook &&
    ((first: First, context: Context) =>
      observe(`${name} of the strategy ${strategyNameOf(file)}`, () => refusePromise(hook(first, context))));
  const { memory, onSend, onReceive, onView } = definition;
  return createDefined(
    { memory, onSend: observed("onSend", onSend), onReceive: observed("onReceive", onReceive), onView: observed("onView", onView) },
    {
      sendsPerViewMax: SENDS_PER_VIEW_MAX,
      onThrow(error, hook) {
        const thrown = isError(error) ? describeThrown(error, file).replaceAll(/\?modified=[\d.]+/g, "") : messageOf(error);
        onError(new StrategyError(`the strategy ${strategyNameOf(file)} threw in ${hook}: ${thrown}`));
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

/** Loads the file that `--application FILE` names, as entries for the module list. The file is the operator's own code, and runs with
 *  all rights of the process. */

import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { CommandFailure } from "../../command/failure.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { applicationState, type DefinedApplication, isApplication, versionsOf } from "../../ledger/modules/application.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import { acceptingEarlier } from "../../types/modules/added_parameters.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { declarationFromJson, declarationToJson } from "../../types/modules/declaration_json.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { isApplicationFile } from "./application_option.ts";
import { hangExitObserver } from "./hang_exit.ts";
import { type CallObserver, observedHandlers } from "./observed_handlers.ts";
import { describeLoadError, importFile, isFile } from "./user_file.ts";

export interface ApplicationEntry {
  readonly api: ModuleApi;
  /** Absolute. */
  readonly file: string;
  /** Undefined for a file that exports `states`. */
  readonly application: DefinedApplication | undefined;
  readonly isPrivileged?: boolean | undefined;
  readonly state: () => Promise<{ readonly state: ModuleState }>;
}

export interface LoadedApplication extends ApplicationEntry {
  /** The entries of all its versions, oldest first; the last one is this one. */
  readonly versions: readonly ApplicationEntry[];
  /** All that the file exports. */
  readonly exports: Readonly<Record<string, unknown>>;
}

export interface LoadOptions {
  /** Each value evaluates the file anew, with top-level variables of its own. */
  readonly copy?: number;
  /** Runs each call of the application's functions. */
  readonly observe?: CallObserver | undefined;
}

/** Throws CommandFailure "usage". */
export async function loadApplication(path: string, { copy, observe = hangExitObserver() }: LoadOptions = {}): Promise<LoadedApplication> {
  const file = resolve(path);
  const fail = (message: string, cause?: unknown) => new CommandFailure("usage", `--application ${file}: ${message}`, { cause });
  if (!isApplicationFile(file)) throw fail("expected a file that ends in .ts, .mts, .js or .mjs");
  if (!isFile(file)) throw fail('there is no such file; "sealstone init" writes an example');
  const exports = await importFile(`${pathToFileURL(file).href}${copy === undefined ? "" : `?copy=${copy}`}`).catch((error: unknown) => {
    throw fail(describeLoadError(error), error);
  });
  const rebuild = (given: ModuleApi): ModuleApi => {
    // The file may import another copy of the package, whose schemas return objects that this copy does not recognise.
    const rebuilt = declarationFromJson(declarationToJson(given));
    if ("error" in rebuilt) throw fail(`it was written for another release of sealstone: ${rebuilt.error}`);
    // RV5: the JSON has no costs, and neither has a declaration of an older copy.
    const { costs = rebuilt.api.costs } = given as Partial<ModuleApi>;
    return {
      ...rebuilt.api,
      isApplication: true,
      costs,
      follows: given.follows,
      replaces: given.replaces,
      replies: given.replies,
      queries: withOutputs(rebuilt.api, given),
      ...(given.earlier && withEarlier(rebuilt.api, given.earlier.map(rebuild))),
    };
  };
  const entryOf = (given: ModuleState, application?: DefinedApplication): ApplicationEntry => {
    const api = rebuild(given.api);
    return { api, file, application, isPrivileged: given.isPrivileged, state: () => Promise.resolve({ state: { ...given, api } }) };
  };
  const { application = exports.default, states } = exports;
  const versions = isApplication(application)
    ? versionsOf(application).map((given) => {
        const version = observe === undefined ? given : { ...given, handlers: observedHandlers(given.name, given.handlers, observe) };
        return entryOf(applicationState(version, version.handlers), version);
      })
    : statesOf(states).map((state) => entryOf(state));
  const newest = versions.at(-1);
  if (newest !== undefined) return { ...newest, versions, exports };
  const found = Object.keys(exports).length === 0 ? "nothing" : Object.keys(exports).join(", ");
  throw fail(`it exports no application (it exports ${found}); write: export const application = defineApplication({ … })`);
}

/** MK70: the JSON has no earlier versions either. */
function withEarlier({ parameters }: ModuleApi, earlier: readonly ModuleApi[]): Pick<ModuleApi, "parameters" | "earlier"> {
  const layouts = earlier.map((each) => each.parameters);
  return { earlier, parameters: acceptingEarlier(parameters, layouts) };
}

/** The ids up to this one belong to modules that the commands and the SDK rely on. They were there before any application. */
const FIXED_ID_MAX = 4;

interface ListedApi {
  readonly name: string;
  readonly id?: number;
  readonly needs?: readonly ListedApi[];
}

/** The list with every version of the application in `file` appended; the list itself if there is no file. The application replaces a
 *  module of its name or id, and those that need that one, so that its chain goes on when a release adds such a module. */
export async function withApplication<Entry extends { readonly api: ListedApi }>(
  modules: readonly Entry[],
  file: string | undefined,
  options: LoadOptions = {},
): Promise<readonly (Entry | ApplicationEntry)[]> {
  if (file === undefined) return modules;
  const { api, versions } = await loadApplication(file, options);
  const isReplaced = ({ name, id, needs = [] }: ListedApi): boolean => name === api.name || id === api.id || needs.some(isReplaced);
  const clash = modules.find((entry) => (entry.api.id ?? 0) <= FIXED_ID_MAX && isReplaced(entry.api))?.api;
  if (clash === undefined) return [...modules.filter((entry) => !isReplaced(entry.api)), ...versions];
  const what = clash.name === api.name ? "name" : "id";
  throw new CommandFailure(
    "usage",
    `--application ${file}: the built-in module "${clash.name}" has the same ${what}; choose another ${what}`,
  );
}

/** The plan with which a new chain starts the application at height 0, beside the modules of `others`. Throws CommandFailure "usage". */
export function genesisPlanOf({ api, file }: Pick<LoadedApplication, "api" | "file">, others?: UpgradePlan): UpgradePlan {
  const modules = others?.modules ?? [];
  if (modules.some(({ id }) => id === api.id)) return others as UpgradePlan;
  if (api.parameters.bytes > 0) {
    throw new CommandFailure(
      "usage",
      `--application ${file}: "${api.name}" has parameters; give them in a template, as "modules": [{ "name": "${api.name}", "parameters": { … } }]`,
    );
  }
  const all = [...modules, plannedModuleOf(api)].sort((left, right) => left.id - right.id);
  return { name: others?.name ?? api.name, sequence: 0, height: 0, modules: all };
}

/** A module that is not in the list yet may be tried the same way: its file exports `states`, its versions from `implement`, oldest first. */
function statesOf(states: unknown): readonly ModuleState[] {
  const isState = (state: unknown): boolean => isRecord(state) && isRecord(state.api) && typeof state.create === "function";
  return Array.isArray(states) && states.every(isState) ? (states as ModuleState[]) : [];
}

/** The JSON form of a declaration cannot say how to write a query's output, so the file's own schemas do that. */
function withOutputs(api: ModuleApi, original: ModuleApi): ModuleApi["queries"] {
  const queries = Object.entries(api.queries).map(([name, query]) => [name, { ...query, output: original.queries[name]?.output }]);
  return Object.setPrototypeOf(Object.fromEntries(queries), null) as ModuleApi["queries"];
}

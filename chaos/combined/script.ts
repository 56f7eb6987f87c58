/** CM6 Scripts send the operations that random traffic hardly ever gets through, such as the listing of a contract and its settlement. A script
 *  is a generator of steps. Each step is repeated until it succeeds, or until the clients stop. */

import type { Ledger } from "../../ledger/ledger.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { actorsFrom, LATE, newestLedgerOf } from "../modules/clients.ts";
import { choicesOf, type DeclaredHooks, isCombined, type WorkloadKeys } from "../modules/declared.ts";
import type { Actor } from "../workload/genesis.ts";
import type { WorkloadContext } from "../workload/module_workload.ts";
import { compose } from "../workload/sending.ts";
import type { Order, Outcome } from "../workload/simulated_client.ts";

/** One attempt. It gives a transaction whose operations must all succeed, or says whether the script may go on without one. */
export type Step = (context: ScriptContext) => Pick<Order, "bytes" | "hash" | "expiryHeight"> | boolean;
export type Script<Result = void> = Generator<Step, Result, undefined>;

export interface ScriptContext extends WorkloadContext {
  /** The module's own accounts for its scripts, which hold FUNDS of both assets. */
  readonly actors: readonly [Actor, Actor];
  /** That of the node which is furthest ahead. Only read it. */
  ledger(): Ledger;
}

export interface ScriptHooks {
  /** The module's scripts, which run side by side from the first block on. Only in a scenario with `modules.isCombined`. */
  scripts?(context: ScriptContext): readonly Script[];
}

type Scripted = ScriptHooks & DeclaredHooks & { readonly name: string };
type Slots = readonly Operation[];

/** Above the numbers of all other clients. */
const CLIENT = 30_000;
const RETRY_US = 150_000;

/** Sends the operations in one transaction. */
export const send =
  (actor: Actor, ...operations: readonly (Slots | Operation)[]): Step =>
  ({ workload }) =>
    compose(workload, actor, operations.flat(), { expiryHeight: LATE });

/** Waits until `find` gives something other than undefined or false, and returns that. */
export function* waitFor<Found>(find: (ledger: Ledger) => Found | undefined | false): Script<Found> {
  let found: Found | undefined | false;
  yield (context) => {
    found = find(context.ledger());
    return found !== undefined && found !== false;
  };
  return found as Found;
}

/** The accounts of all scripts of the scenario. */
export const allScriptActorsOf = (keys: WorkloadKeys, modules: readonly Scripted[]): readonly Actor[] =>
  scriptedOf(keys, modules).flatMap(({ name }) => scriptActorsOf(keys, name));

/** Scripts read a ledger, so none runs on real processes. */
export function startScripts(context: WorkloadContext, modules: readonly Scripted[]): void {
  const { nodes, workload, endsAtUs } = context;
  const newest = (): Ledger | undefined => newestLedgerOf(context);

  function attempt(run: { readonly script: Script; readonly own: ScriptContext }, step: Step | undefined, atUs: number): void {
    if (atUs >= endsAtUs()) return;
    workload.simulatedClient.later(atUs, () => {
      if (newest() === undefined) return attempt(run, step, atUs + RETRY_US);
      const current = step ?? run.script.next().value;
      if (current === undefined) return;
      const goOn = (isDone: boolean, nowUs: number): void => attempt(run, isDone ? undefined : current, nowUs + (isDone ? 0 : RETRY_US));
      const made = current(run.own);
      if (typeof made === "boolean") return goOn(made, atUs);
      const onDone = (outcome: Outcome): void => goOn(outcome.type === "final" && outcome.code === 0, outcome.atUs);
      workload.simulatedClient.send({ client: CLIENT, ...made, onDone }, atUs);
    });
  }

  for (const module of nodes === undefined ? [] : scriptedOf(context, modules)) {
    const own = { ...context, actors: scriptActorsOf(context, module.name), ledger: () => newest() as Ledger };
    for (const script of module.scripts?.(own) ?? []) attempt({ script, own }, undefined, RETRY_US);
  }
}

/** A module with a legacy placement sees for itself whether the scenario uses it. */
function scriptedOf({ scenario }: WorkloadKeys, modules: readonly Scripted[]): readonly Scripted[] {
  const named = choicesOf(scenario.modules).map(({ name }) => name);
  const isUsed = ({ name, state }: Scripted): boolean => state === undefined || state.api.legacy !== undefined || named.includes(name);
  return isCombined(scenario) ? modules.filter((module) => module.scripts !== undefined && isUsed(module)) : [];
}

export const scriptActorsOf = (keys: WorkloadKeys, module: string) =>
  actorsFrom(keys, `script keys/${module}`, 2) as readonly [Actor, Actor];

/** DM14 Migrates chains of an application's previous version on the ledger model, and goes on with the new one. The search of the previous
 *  version fills their tables, so the migration meets the same rows whatever a scenario's load and faults are. */

import type { DefinedChaos } from "../../../ledger/modules/chaos_definition.ts";
import type { ModuleApi } from "../../../types/modules/declaration.ts";
import { findReplacementError } from "../../../types/modules/replacement.ts";
import { createStream } from "../../trace/streams.ts";
import type { LedgerModel } from "../../workload/ledger_model.ts";
import { type Counterexample, describeCounterexample, operationsOf } from "../counterexample.ts";
import type { DeclaredModule } from "../declared.ts";
import type { ModuleFinding } from "../model_kernel.ts";
import { ProbeChain, type ProbeTerms, runDrawnChain, SENDERS, unwatched } from "../probe_chain.ts";
import { createTally, MIGRATION, type Tally, type TallySummary } from "../tally.ts";
import { WATCHDOG } from "../watchdog.ts";
import { asReplaced } from "./replaced.ts";
import { searchApplication } from "./search.ts";
import { runSteps } from "./steps.ts";

export interface Versions {
  readonly previous: DeclaredModule;
  readonly next: DeclaredModule;
}

export interface Migrations {
  readonly chains: readonly LedgerModel[];
  readonly finding: ModuleFinding | undefined;
  readonly tally: TallySummary;
}

const CHAINS_MAX = 24;
const STEPS_AFTER = 12;
const LINES_MAX = 8;

/** Throws WorkloadError, Hang or Stall. */
export function runMigrations({ previous: given, next }: Versions, terms: ProbeTerms): Migrations {
  const previous = unwatched(asReplaced(given));
  const stream = createStream(terms.seed, "migration");
  const tally = createTally();
  const chains: LedgerModel[] = [];
  for (const history of historiesOf({ previous, next }, terms)) {
    const chain = new ProbeChain(previous, { accounts: [...new Set([...SENDERS, ...history.accounts])], revision: terms.revision, next });
    chains.push(chain.model);
    const { kernel } = chain.runListed(history);
    if (kernel.finding !== undefined) return { chains, finding: kernel.finding, tally: tally.summary() };
    count(tally, next.state.api, kernel.followed?.after.rows ?? {});
    const isApplied = chain.upgrade();
    const { height } = chain.model;
    if (isApplied) WATCHDOG.watchSteps(runSteps(next, chain, { steps: [], further: STEPS_AFTER, stream }));
    const finding = chain.model.kernel.finding ?? (isApplied ? undefined : droppedPlanOf({ previous, next }));
    if (finding === undefined) continue;
    // A counterexample has one version, so it would not repeat this.
    const detail = `${finding.detail}\n  ${describeUpgrade(history, { api: previous.state.api, height })}`;
    return { chains, finding: { invariant: finding.invariant, detail }, tally: tally.summary() };
  }
  return { chains, finding: undefined, tally: tally.summary() };
}

/** Short ones first, so that a violation lists few operations. The drawn chain has the most rows. */
function historiesOf({ previous, next }: Versions, terms: ProbeTerms): readonly Counterexample[] {
  const { api } = previous.state;
  const { kept } = searchApplication({ ...previous, chaos: borrowedWorkloadOf(next.chaos, api) }, terms);
  const spread = kept.filter((_, at) => (kept.length - 1 - at) % Math.ceil(kept.length / CHAINS_MAX) === 0);
  const drawn = runDrawnChain(previous, createStream(terms.seed, "migration/drawn"), terms.revision).kernel.log.counterexample();
  const empty = { name: api.name, accounts: [], blocks: [] };
  return [...spread, drawn ?? [], empty].flat().sort((left, right) => operationsOf(left).length - operationsOf(right).length);
}

/** Only the newest version has a workload. The previous one gets those of its operations that it can read. */
function borrowedWorkloadOf(chaos: DefinedChaos | undefined, api: ModuleApi): DefinedChaos | undefined {
  const workload = chaos?.workload;
  if (chaos === undefined || workload === undefined) return undefined;
  const borrowed: typeof workload = (context) => {
    try {
      return workload(context).flatMap(({ sender, operation, input }) => {
        const layout = api.operations[operation];
        const known = Object.fromEntries(Object.keys(layout?.fields ?? {}).map((field) => [field, input[field]]));
        return layout !== undefined && layout.check(known) === undefined ? { sender, operation, input: known } : [];
      });
    } catch {
      // It may read a table or a field that this version lacks.
      return [];
    }
  };
  return { ...chaos, workload: borrowed, properties: {}, sometimes: {} };
}

/** The code that copies a table's rows is tested only if there is one. */
function count(tally: Tally, { name, replaces = {} }: ModuleApi, rows: Readonly<Record<string, readonly unknown[]>>): void {
  tally.addResult(`${MIGRATION}${name}`, "search");
  for (const [table, fate] of Object.entries(replaces)) {
    if (fate === "discarded") continue;
    if ((rows[table]?.length ?? 0) > 0) tally.addResult(`${MIGRATION}${name}.${table}`, "search");
    else tally.expectOperation(`${MIGRATION}${name}.${table}`);
  }
}

function droppedPlanOf({ previous, next }: Versions): ModuleFinding {
  const { api } = next.state;
  const why = findReplacementError({ previous: previous.state.api, next: api });
  return { invariant: "application", detail: `The upgrade of ${api.name} was refused${why === undefined ? "." : `: ${why}`}` };
}

function describeUpgrade(history: Counterexample, { api, height }: { readonly api: ModuleApi; readonly height: number }): string {
  const lines = describeCounterexample(history, api).slice(0, operationsOf(history).length);
  const more = lines.length > LINES_MAX ? [`and ${lines.length - LINES_MAX} more`] : [];
  const lead = `The chain began with version ${api.version}, and ran the migration at height ${height}`;
  return [lines.length === 0 ? `${lead}, before any operation.` : `${lead}, after:`, ...lines.slice(0, LINES_MAX), ...more].join("\n    ");
}

/** Writes scenarios as compact YAML in a stable order, with one line per fault and Byzantine validator. Defaults are omitted, and reading
 *  the result gives an equal scenario. It does not validate. */

import { Document, isCollection, isMap, isPair, isSeq, type Node } from "yaml";
import {
  DEFAULT_BUILDER,
  DEFAULT_MARKETS,
  DEFAULT_MEMBERS,
  DEFAULT_NAME,
  DEFAULT_PROTOCOL,
  DEFAULT_SEALING,
  DEFAULT_TOPOLOGY,
  DEFAULT_WORKLOAD,
  defaultPhases,
  NO_MIX,
  NO_SEALED_MIX,
} from "./defaults.ts";
import { byzantineEntriesOf, faultEntriesOf } from "./entries.ts";
import type { ByzantineRole, ClusterPlan, LatencyMatrix, MembersPlan, Scenario, SealingPlan, Topology, Workload } from "./manifest.ts";
import { SMALL_MATRIX, SMALL_MATRIX_NAME } from "./small_matrix.ts";
import { writeFault } from "./write_fault.ts";

/** `comment`: lines that stand on top of the file. */
export function writeScenario(scenario: Scenario, { comment = "" }: { readonly comment?: string } = {}): string {
  const document = new Document(briefly(scenario), { version: "1.2", schema: "core", aliasDuplicateObjects: false });
  if (comment !== "") document.commentBefore = comment.replaceAll(/^/gm, " ");
  layOut(document.contents);
  return document.toString({ lineWidth: 0, flowCollectionPadding: true });
}

type Plain = Record<string, unknown>;

/** The scenario as a file has it: keys in the order of the manifest, without defaults. */
function briefly(scenario: Scenario): Plain {
  const { expect, expectStateSync, ...first } = clusterOf(scenario);
  return defined({
    version: scenario.version,
    name: unless(scenario.name, DEFAULT_NAME),
    seed: scenario.seed,
    ...first,
    phases: unlessEmpty(without({ ...scenario.phases }, { ...defaultPhases(scenario.weights.length) })),
    ties: unless(scenario.ties, "fifo"),
    expect,
    expectStateSync,
    expectSpeed: scenario.expectSpeed && { from: scenario.expectSpeed.fromMs },
    clusters: scenario.clusters?.map(clusterOf),
    bridge: scenario.bridge,
  });
}

function clusterOf(scenario: ClusterPlan): Plain {
  const { weights, protocol, workload } = scenario;
  const isEqual = weights.every((weight) => weight === 1);
  return defined({
    validators: isEqual ? weights.length : undefined,
    weights: isEqual ? undefined : weights,
    topology: unless(topologyOf(scenario.topology), DEFAULT_TOPOLOGY),
    protocol: unlessEmpty(without({ ...protocol }, { ...DEFAULT_PROTOCOL })),
    application: unless(scenario.application, "ledger"),
    finality: scenario.finality,
    revision: scenario.revision,
    sealing: scenario.sealing === undefined ? undefined : sealingOf(scenario.sealing),
    builders: scenario.builders?.map((builder) => without(withOptional(builder), { ...DEFAULT_BUILDER })),
    markets: scenario.markets && without({ ...scenario.markets }, { ...DEFAULT_MARKETS }),
    members: scenario.members && membersOf(scenario.members),
    modules: scenario.modules && without({ ...scenario.modules }, { genesis: [], upgrades: [], lacking: [] }),
    signers: scenario.signers && { ...scenario.signers, faults: scenario.signers.faults.map(withOptional) },
    workload: unlessEmpty(workloadOf(workload)),
    faults: unlessEmpty(faultsOf(scenario)),
    byzantine: unlessEmpty(byzantineOf(scenario.byzantine)),
    expect: scenario.expect,
    expectStateSync: scenario.expectStateSync,
  });
}

function topologyOf(topology: Topology): Plain {
  if (topology.type === "uniform") return { ...topology };
  const { type, regions, matrix, jitter, connectRoundTrips } = topology;
  return defined({ type, regions, matrix: matrixOf(matrix), jitter: unless(jitter, 0), connectRoundTrips });
}

function matrixOf({ regions, roundTripMs }: LatencyMatrix): unknown {
  return isSame({ regions, roundTripMs }, SMALL_MATRIX) ? SMALL_MATRIX_NAME : { regions, roundTripMs };
}

function workloadOf({ clients, perSecond, burst, squatter, consistency, admissionControl, request, mix }: Workload): Plain {
  const scalars = {
    ...without({ clients, perSecond }, { ...DEFAULT_WORKLOAD }),
    ...(burst === undefined ? {} : { burst: { ...burst } }),
    ...(squatter === undefined ? {} : { squatter: { ...squatter } }),
    ...(consistency === undefined ? {} : { consistency: { ...consistency } }),
    ...(admissionControl === undefined ? {} : { admissionControl }),
    ...(request === undefined ? {} : { request: { ...request } }),
  };
  const inOrder = Object.fromEntries(Object.keys(NO_MIX).map((kind) => [kind, mix[kind as keyof typeof mix]]));
  return isSame(inOrder, DEFAULT_WORKLOAD.mix) ? scalars : { ...scalars, mix: without(inOrder, { ...NO_MIX }) };
}

/** Gives `{}` if all values are defaults, since the key's presence enables sealing. */
function sealingOf({ mix, ...rest }: SealingPlan): Plain {
  const scalars = without({ ...rest }, { ...DEFAULT_SEALING });
  const inOrder = Object.fromEntries(Object.keys(NO_SEALED_MIX).map((kind) => [kind, mix[kind as keyof typeof mix]]));
  return isSame(inOrder, DEFAULT_SEALING.mix) ? scalars : { ...scalars, mix: without(inOrder, { ...NO_SEALED_MIX }) };
}

function membersOf({ seats, fromHeight, parameters, changes, silent }: MembersPlan): Plain {
  const own = without({ ...parameters }, { ...DEFAULT_MEMBERS });
  return defined({ seats, fromHeight, parameters: unlessEmpty(own), changes: unlessEmpty(changes), silent });
}

/** Two directions become one entry only if reading it gives them their present positions, which seed their random streams. */
function faultsOf({ faults, weights }: ClusterPlan): readonly Plain[] {
  const entries = faultEntriesOf(faults);
  const written = faults.map((fault) => writeFault(fault, weights.length));
  const count = new Set(entries).size;
  const reversed = entries.slice(count);
  const isInOrder = reversed.every((entry, at) => entry < count && entry > (reversed[at - 1] ?? -1));
  return isInOrder ? written.slice(0, count).map((fault, at) => (reversed.includes(at) ? { ...fault, bothWays: true } : fault)) : written;
}

function byzantineOf(roles: readonly ByzantineRole[]): readonly Plain[] {
  const entries = byzantineEntriesOf(roles);
  return [...Map.groupBy(roles, (_, index) => entries[index]).values()].map((listed) => {
    const { validator, strategy, chance, views, isOptional } = listed[0] as ByzantineRole;
    const strategies = listed.length === 1 ? strategy : listed.map((role) => role.strategy);
    const schedule = listed.find((role) => role.schedule !== undefined)?.schedule;
    return defined({ validator, strategy: strategies, chance: unless(chance, 1), views, schedule, optional: isOptional });
  });
}

const withOptional = ({ isOptional, ...rest }: { readonly isOptional?: true }): Plain => defined({ ...rest, optional: isOptional });

/** The fields that differ from these. */
function without(value: Plain, defaults: Plain): Plain {
  return Object.fromEntries(
    Object.entries(value).filter(([key, item]) => item !== undefined && !(key in defaults && isSame(item, defaults[key]))),
  );
}

const defined = (value: Plain): Plain => without(value, {});
const unless = (value: unknown, usual: unknown): unknown => (isSame(value, usual) ? undefined : value);
const unlessEmpty = (value: object): unknown => (Object.keys(value).length === 0 ? undefined : value);
const isSame = (left: unknown, right: unknown): boolean => JSON.stringify(left) === JSON.stringify(right);

/** Sections stand on lines of their own, and so do the items of a list of objects; everything further in stays on its line. */
function layOut(contents: Node | null): void {
  if (!isMap(contents)) return;
  for (const pair of contents.items) {
    if (!isPair(pair) || !isCollection(pair.value)) continue;
    const section = pair.value;
    const isList = isSeq(section) && section.items.some((item) => isMap(item));
    // A counterexample has a line for each block.
    if (isMap(section) && (section.has("counterexample") || String(pair.key) === "counterexample")) layOut(section);
    else if (!isList) section.flow = true;
    else if (String(pair.key) === "clusters") for (const item of section.items) layOut(item as Node);
    else for (const item of section.items) if (isCollection(item)) item.flow = true;
  }
}

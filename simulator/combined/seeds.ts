/** CM1 The seeds of `simulate --combined`: a random set of modules, with the clients of all of them. */

import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { declaredOf } from "../../chaos/modules/declared.ts";
import { lockers1 } from "../../chaos/modules/lockers/api.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { seedWithRevision } from "../../chaos/scenario/revision.ts";
import { parseScenario } from "../../chaos/scenario/schema.ts";
import { seedWithVersions } from "../../chaos/scenario/versions.ts";
import { createStream, type Stream } from "../../chaos/trace/streams.ts";
import { assert } from "../../types/assert.ts";
import { consortium } from "../../types/modules/consortium.ts";
import { fastFinality } from "../../types/modules/fast_finality.ts";
import { revision as revisionModule } from "../../types/modules/revision.ts";

/** One of each of the first three kinds. Every operation succeeds in one of them. */
export const COVERING_SEEDS = [1, 2, 3] as const;

interface Kind {
  /** For each module. */
  readonly chance: number;
  readonly always?: readonly string[];
  readonly never?: readonly string[];
  /** The mean time between blocks. */
  readonly blockMs: number;
  /** Left out: half of the chains have no members. */
  readonly admission?: "votes" | "bonds";
}

/** By the seed modulo 4. */
const KINDS: readonly Kind[] = [
  { chance: 0.5, blockMs: 150 },
  { chance: 1, blockMs: 150, admission: "votes" },
  // A builder waits 1,024 blocks for its bond.
  { chance: 0.04, never: ["bridges", "hidden", "options", "lending", "guards"], blockMs: 10, admission: "bonds" },
  // Guards and dividends keep markets on the hub (SH13). A bridge's venue has one key and no delay, so it approves nothing.
  { chance: 0.25, always: ["shards", "venue"], never: ["guards", "settlement", "bridges"], blockMs: 150 },
];

/** By covering seed, the modules that it runs in an earlier version, because their latest one refuses some operations. */
const EARLIER_VERSIONS: Readonly<Record<number, Readonly<Record<string, number>>>> = { 2: { custody: 2 } };

const RUN_MS = 12_000;
/** Scenarios have keys of their own for the first two, the third is for tests, and a consortium has no money for the others. */
const NOT_SAMPLED: readonly string[] = [revisionModule.name, fastFinality.name, lockers1.name, consortium.name];

/** The modules that seeds draw from, with those that have a legacy placement. */
export const combinedModulesOf = (modules: readonly SimulatedModule[]): readonly SimulatedModule[] =>
  modules.filter(({ name, state }) => state !== undefined && !NOT_SAMPLED.includes(name));

export interface SeedOptions {
  readonly modules: readonly SimulatedModule[];
  /** The checkers of a cluster know no weights that change, so its members are admitted by votes. */
  readonly hasConsensus: boolean;
  /** Left out: covering seeds have the latest, and the others draw theirs (SC11). */
  readonly revision?: number;
}

export function expandCombinedSeed(seed: number, { modules, hasConsensus, revision }: SeedOptions): Scenario {
  const stream = createStream(seed, "expand/combined");
  const kind = KINDS[seed % KINDS.length] as Kind;
  const versions = EARLIER_VERSIONS[seed] ?? {};
  const names = sampleNames(stream, { ...kind, always: [...(kind.always ?? []), ...Object.keys(versions)] }, modules);
  const admission = kind.admission ?? stream.pick(["votes", "bonds", undefined, undefined]);
  const isAll = kind.chance === 1;
  const hasBridge = names.includes("bridges");
  const hasPledges = hasBridge && (isAll || stream.chance(0.3));
  const common = { protocol: { deltaMsMin: 100, proposeDelayMs: kind.blockMs }, ...(revision !== undefined && { revision }) };
  const parsed = parseScenario({
    version: 1,
    name: `combined seed ${seed}`,
    seed,
    ...common,
    ...(admission === undefined ? {} : membersOf(admission)),
    ...((names.includes("hidden") || stream.chance(0.5)) && { sealing: { perSecond: 2, mix: { valid: 3, failing: 1 } } }),
    ...((kind.admission !== undefined || stream.chance(0.5)) && { builders: [{ bundlesPerSecond: 3 }] }),
    markets: { perSecond: 10 },
    modules: {
      perSecond: 10,
      isCombined: true,
      genesis: names.map((name) => ({ name, ...(name in versions && { version: versions[name] }) })),
    },
    workload: { clients: 1, perSecond: 4, mix: { transfer: 2, linked: 1, pend: 2, invalid: 1 } },
    faults: [{ type: "kill", validator: stream.below(4), at: stream.between(1_000, RUN_MS - 2_000), for: 500 }],
    phases: { faultsMs: RUN_MS },
    ...(hasBridge && { clusters: [{ ...common, ...peerOf({ hasPledges }) }], bridge: bridgeOf({ hasPledges, hasFork: isAll }) }),
  });
  assert(parsed.ok, `a combined seed is a scenario: ${parsed.ok ? "" : JSON.stringify(parsed.mistakes)}`);
  const scenario = admission === "bonds" && !hasConsensus ? withBonds(parsed.scenario) : parsed.scenario;
  const isFixed = revision !== undefined || COVERING_SEEDS.some((each) => each === seed);
  return isFixed ? scenario : seedWithVersions(seedWithRevision(scenario, modules), modules);
}

/** In list order, and closed under `needs`. */
function sampleNames(stream: Stream, { chance, always = [], never = [] }: Kind, modules: readonly SimulatedModule[]): readonly string[] {
  const apis = declaredOf(combinedModulesOf(modules)).map(({ state }) => state.api);
  const drawn = new Set(apis.filter(({ name }) => (stream.chance(chance) || always.includes(name)) && !never.includes(name)));
  for (const { needs } of drawn) for (const needed of needs) drawn.add(needed);
  const names = new Set([...drawn].map(({ name }) => name));
  return [...new Set(apis.map(({ name }) => name))].filter((name) => names.has(name));
}

/** A fifth validator joins, and another one leaves. With bonds, nobody votes the newcomer in. */
function membersOf(admission: "votes" | "bonds") {
  const changes = [
    { type: "rotate", validator: 1, to: 1, at: 500 },
    ...(admission === "votes"
      ? [
          { type: "join", validator: 4, at: 2_000 },
          { type: "leave", validator: 3, at: 7_000 },
        ]
      : []),
  ];
  return { validators: 5, members: { seats: 4, changes } };
}

/** Scenario files have no key for it. */
function withBonds({ members, ...scenario }: Scenario): Scenario {
  return { ...scenario, ...(members && { members: { ...members, parameters: { ...members.parameters, bondMin: 100n } } }) };
}

/** Its validator set changes, so that the bridge has to follow it. */
function peerOf({ hasPledges }: { readonly hasPledges: boolean }) {
  const names = ["venue", "bridges", ...(hasPledges ? ["oracles", "margin", "lending"] : [])];
  return {
    validators: 5,
    members: { seats: 4, changes: [{ type: "rotate", validator: 1, to: 4, at: 2_500 }] },
    markets: { perSecond: 0 },
    modules: { perSecond: 0, genesis: names.map((name) => ({ name })) },
    workload: { clients: 0 },
  };
}

const bridgeOf = ({ hasPledges, hasFork }: { readonly hasPledges: boolean; readonly hasFork: boolean }) => ({
  perSecond: 10,
  mix: { transfer: 3, call: 1, pledge: Number(hasPledges) },
  bucket: 1,
  ...(hasFork && { forkAt: RUN_MS - 1_500 }),
});

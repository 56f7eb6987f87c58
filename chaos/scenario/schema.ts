/** The schema of a scenario file. Unknown keys are errors, and fields with a default may be omitted (defaults.ts). Each error names its
 *  path and what is allowed there. check.ts does the cross-field validation. */

import * as z from "zod";
import { PLANNED_ROUND_TRIP_MS_MAX } from "../../consensus/distance.ts";
import { pathText } from "../../node/config/json_file.ts";
import { RANGE_BYTES_MAX, VALIDATORS_MAX } from "../../types/limits.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { modulesSchema } from "../modules/scenario_schema.ts";
import { bridgeSchema } from "./bridge_schema.ts";
import { builderSchema } from "./builder_schema.ts";
import { type Mistake, scenarioMistakes } from "./check.ts";
import { FAULTS_MAX } from "./check_timing.ts";
import { CLUSTERS_MAX, clusterMistakes, clustersOf } from "./clusters.ts";
import {
  DEFAULT_MARKETS,
  DEFAULT_MEMBERS,
  DEFAULT_NAME,
  DEFAULT_PROTOCOL,
  DEFAULT_SEALING,
  DEFAULT_SEED,
  DEFAULT_SPEED_FROM_MS,
  DEFAULT_TOPOLOGY,
  DEFAULT_VALIDATORS,
  DEFAULT_WORKLOAD,
  defaultPhases,
  NO_MIX,
  NO_SEALED_MIX,
} from "./defaults.ts";
import { byzantineEntriesOf, faultsOfEntries, rolesOfEntry } from "./entries.ts";
import { byzantineEntrySchema, isNested, timedFaultSchema } from "./fault_schema.ts";
import { either, integer, listOf, oneOf, real, renamed, strict, tag, text, validatorIndex, variants } from "./fields.ts";
import { loadMatrix, ROUND_TRIP_MS_MAX, type TextReader } from "./latency.ts";
import {
  type ClusterPlan,
  type Phases,
  type Scenario,
  SEALED_KINDS,
  type SealedKind,
  STRATEGIES,
  WORKLOAD_KINDS,
  type WorkloadKind,
} from "./manifest.ts";
import { duration, durationRange, wholeDuration } from "./quantities.ts";
import { signersSchema } from "./signer_schema.ts";

export { FAULTS_MAX, VALIDATORS_MAX };

export const WEIGHT_MAX = 1_000_000;
export const BUILDERS_MAX = 8;

const SEED_MAX = 2 ** 32 - 1;
const PHASE_MS_MAX = 3_600_000;

export type ParsedScenario =
  { readonly ok: true; readonly scenario: Scenario } | { readonly ok: false; readonly mistakes: readonly Mistake[] };

/** Checks a value that was read from a file or built. `readText` resolves the matrix that it names. */
export function parseScenario(value: unknown, readText?: TextReader): ParsedScenario {
  const schema = readText === undefined ? SCHEMA_WITHOUT_FILES : fileSchema(readText);
  const parsed = schema.safeParse(value);
  if (!parsed.success) {
    return { ok: false, mistakes: parsed.error.issues.map(({ path, message }) => ({ path: pathText(path), message })) };
  }
  const scenario = scenarioOf(parsed.data);
  const given = [value as Written, ...((value as Written).clusters ?? [])];
  const ofClusters = clustersOf(scenario).flatMap((cluster, at) => {
    const roleEntries = byzantineEntriesOf(cluster.byzantine);
    return scenarioMistakes(cluster)
      .flatMap((mistake) => asWritten(mistake, { written: given[at]?.faults ?? [], roleEntries }))
      .map(({ path, message }) => ({ path: at === 0 ? path : `clusters[${at - 1}].${path}`, message }));
  });
  const mistakes = [...ofClusters, ...clusterMistakes(scenario)];
  return mistakes.length === 0 ? { ok: true, scenario } : { ok: false, mistakes };
}

interface Written {
  readonly faults?: readonly unknown[];
  readonly clusters?: readonly Written[];
}

type CheckedFile = z.output<ReturnType<typeof fileSchema>>;
type CheckedCluster = NonNullable<CheckedFile["clusters"]>[number];

function scenarioOf({ $schema: _, version, name, seed, ties, phases: givenPhases, clusters, bridge, ...first }: CheckedFile): Scenario {
  const phases = { ...defaultPhases(weightsOf(first).length), ...definedOf(givenPhases) };
  const others = clusters && { clusters: clusters.map((cluster) => clusterOf(cluster, phases)) };
  return { version, name, seed, ...clusterOf(first, phases), phases, ties, ...others, ...(bridge && { bridge }) };
}

const weightsOf = ({ weights, validators }: CheckedCluster): readonly number[] =>
  weights ?? Array.from({ length: validators ?? DEFAULT_VALIDATORS }, () => 1);

function clusterOf(cluster: CheckedCluster, { faultsMs }: Phases): ClusterPlan {
  const { validators: _, weights: __, protocol, faults, byzantine, finality, ...rest } = cluster;
  const weights = weightsOf(cluster);
  return {
    ...rest,
    ...(finality === "fast" && { finality }),
    faults: faultsOfEntries(faults, { validators: weights.length, faultsMs }),
    byzantine: byzantine.flatMap(rolesOfEntry),
    weights,
    protocol: { ...DEFAULT_PROTOCOL, ...definedOf(protocol) },
  };
}

/** Translates the path of a mistake in the scenario into its path in the file. */
function asWritten(
  { path, message }: Mistake,
  { written, roleEntries }: { readonly written: readonly unknown[]; readonly roleEntries: readonly number[] },
): readonly Mistake[] {
  const [, list, digits, rest = ""] = /^(faults|byzantine)\[(\d+)\](.*)$/.exec(path) ?? [];
  const index = Number(digits);
  if (list === "byzantine") return [{ path: `byzantine[${roleEntries[index]}]${rest}`, message }];
  if (list === undefined || isNested(written[index])) return [{ path, message }];
  // A second direction repeats the mistakes of the first.
  if (index >= written.length) return [];
  const flat = path.replace(".action", "").replace(/\.forMs$/, ".for");
  return [{ path: "when" in (written[index] as object) ? flat : flat.replace(/\.when(\.atMs)?$/, ".at"), message }];
}

const time = duration(PHASE_MS_MAX);

const protocolSchema = strict({
  deltaMsMin: wholeDuration(1, 60_000)
    .optional()
    .describe("The lower bound of the adaptive network delay, from which view timeouts follow. Default: 50ms."),
  deltaMsMax: wholeDuration(1, 60_000).optional().describe("Its upper bound. Default: 1s."),
  heartbeatMs: wholeDuration(10, 600_000).optional().describe("The time between empty blocks. Default: 500ms."),
  proposeDelayMs: wholeDuration(0, 10_000).optional().describe("How long a leader collects transactions. Default: 15ms."),
  resendMs: wholeDuration(1, 60_000).optional().describe("The time between retransmissions. Default: 200ms."),
  blockTransactionsMax: integer(1, 16_384).optional(),
  poolTransactionsMax: integer(1, 65_536).optional(),
  snapshotBlocks: integer(1, 1_000_000).optional(),
  syncMs: durationRange(10_000).optional().describe("The time of one durable write. Default: 0.5ms..2ms."),
  ledgerMs: durationRange(10_000).optional().describe("The time until a ledger on its own thread replies. Default: no such thread."),
  barrierMs: wholeDuration(1, 60_000).optional().describe("Each node begins a linearizable read at this interval. Default: never."),
  answerBytesMax: integer(1, RANGE_BYTES_MAX).optional(),
  newRulesFromHeight: integer(0, 1_000_000).optional(),
  commonHeightsApart: integer(2, 1_000_000).optional().describe("State sync: the heights between snapshots. Default: 4096."),
  joiningLead: integer(1, 1_000_000).optional().describe("State sync: a validator that is this many heights behind loads a snapshot."),
  prunes: z
    .boolean({ error: "must be true or false" })
    .optional()
    .describe("Nodes prune all blocks but the last 321 up to their oldest snapshot. Default: false."),
  checkpointDepth: integer(0, 1_000_000)
    .optional()
    .describe("A validator that starts further behind gets a checkpoint this many heights below the head."),
  proofDelayMs: wholeDuration(0, 30_000)
    .optional()
    .describe("Commit votes make a block final unchecked, and are checked after a pause of this length. Default: they are checked first."),
  roundTripMs: wholeDuration(0, PLANNED_ROUND_TRIP_MS_MAX)
    .optional()
    .describe("The longest round trip that the nodes allow for. Default: 0."),
  sharedChecks: integer(0, VALIDATORS_MAX)
    .optional()
    .describe("This many validators, counted from the first, share signature checks. Default: 0."),
  samplesPerSecond: integer(0, 1_000_000).optional().describe("The signatures that each of them checks at random. Default: 500."),
});

const share = integer(0, 1_000_000).optional();
const mixShape = Object.fromEntries(WORKLOAD_KINDS.map((kind) => [kind, share])) as Record<WorkloadKind, typeof share>;

const workloadSchema = strict({
  clients: integer(0, 1_000).default(DEFAULT_WORKLOAD.clients),
  perSecond: integer(0, 100_000).default(DEFAULT_WORKLOAD.perSecond).describe("Transactions per second, of all clients together."),
  burst: renamed({ at: time, for: time, perSecond: integer(1, 100_000) }, { at: "atMs", for: "forMs" })
    .transform(({ at: atMs, for: forMs, perSecond }) => ({ atMs, forMs, perSecond }))
    .exactOptional(),
  squatter: strict({ accounts: integer(1, 256).default(8), perSecond: integer(1, 100_000).default(1_000) })
    .describe("A hostile client whose transfers wait for many blocks and fail. It obeys refusals.")
    .exactOptional(),
  consistency: strict({ clients: integer(1, 16).default(4) })
    .describe("Clients of the SDK write and read a register with failover, and their history is checked. Needs real processes.")
    .exactOptional(),
  admissionControl: z.boolean().describe("Simulated validators run the node's admission control. A squatter implies it.").exactOptional(),
  request: strict({ count: integer(1, 64), bytes: integer(16, 1_024) })
    .describe("With the null application, each arrival is one request of so many payloads of this size.")
    .exactOptional(),
  mix: strict(mixShape)
    .transform((mix) => ({ ...NO_MIX, ...definedOf(mix) }))
    .default({ ...DEFAULT_WORKLOAD.mix })
    .describe("The relative share of each kind of transaction. Kinds that are left out get none."),
});

const sealedMixShape = Object.fromEntries(SEALED_KINDS.map((kind) => [kind, share])) as Record<SealedKind, typeof share>;

const largeBurstSchema = renamed({ at: time, count: integer(1, 256) }, { at: "atMs" }).transform(({ at, count }) => ({ atMs: at, count }));

const sealingSchema = strict({
  keygenWindowMs: wholeDuration(1, 600_000).default(DEFAULT_SEALING.keygenWindowMs),
  fewSealed: integer(0, 2_048).default(DEFAULT_SEALING.fewSealed),
  openMs: wholeDuration(1, 60_000).default(DEFAULT_SEALING.openMs),
  listIntervalMs: wholeDuration(0, 60_000).default(DEFAULT_SEALING.listIntervalMs),
  poolTransactionsMax: integer(1, 65_536).default(DEFAULT_SEALING.poolTransactionsMax),
  perSecond: integer(0, 100_000).default(DEFAULT_SEALING.perSecond),
  mix: strict(sealedMixShape)
    .transform((mix) => ({ ...NO_SEALED_MIX, ...definedOf(mix) }))
    .default({ ...DEFAULT_SEALING.mix }),
  largeBursts: listOf(largeBurstSchema, { what: "bursts", min: 1, max: 64 })
    .exactOptional()
    .describe("At each time, the clients together send so many ciphertexts of the two largest size classes."),
});

const marketsSchema = strict({
  perSecond: integer(0, 100_000).default(DEFAULT_MARKETS.perSecond),
  flood: z.boolean().exactOptional().describe("Spam and cancels in place of the traders. Needs small blocks."),
  version: integer(1, 2).exactOptional().describe("The version of the markets at genesis. Left out: the newest."),
  upgradeAtMs: integer(0, 3_600_000).exactOptional().describe("When an operator submits the plan that upgrades version 1."),
  strategies: integer(0, 12).exactOptional().describe("How many of the strategies that game the markets are played."),
});

const asked = { at: time, validator: validatorIndex };

const changeSchema = variants("type", [
  renamed({ type: tag("join"), ...asked }, { at: "atMs" }),
  renamed({ type: tag("leave"), ...asked }, { at: "atMs" }),
  renamed({ type: tag("expel"), ...asked }, { at: "atMs" }),
  renamed({ type: tag("rotate"), ...asked, to: validatorIndex }, { at: "atMs" }),
]).transform(({ at, ...change }) => ({ ...change, atMs: at }));

const membersSchema = strict({
  seats: integer(4, VALIDATORS_MAX).describe(
    `This many validators, from index 0, are active at genesis. The others follow the chain. A set grows only up to ${DEFAULT_MEMBERS.seatsMax}.`,
  ),
  fromHeight: integer(1, 1_000_000).exactOptional().describe("The set can change from this height on. Default: from genesis."),
  parameters: strict({
    epochMsMin: wholeDuration(1, PHASE_MS_MAX).optional(),
    answerMs: wholeDuration(1, PHASE_MS_MAX).optional(),
    absentMs: wholeDuration(1, PHASE_MS_MAX).optional(),
    absenceHeights: integer(1, 1_000_000).optional(),
    epochRules2FromHeight: integer(1, 1_000_000).optional(),
  })
    .transform((given) => ({ ...DEFAULT_MEMBERS, ...definedOf(given) }))
    .prefault({}),
  silent: listOf(validatorIndex, { what: "validators", max: VALIDATORS_MAX })
    .exactOptional()
    .describe("Validators whose owners name a store that no node has, so that they never prove readiness."),
  changes: listOf(changeSchema, { what: "changes", max: VALIDATORS_MAX })
    .default([])
    .describe('join: registers, and all owners approve. expel: all owners vote against it. rotate: moves to the keys and store of "to".'),
});

const phasesSchema = strict({
  faultsMs: wholeDuration(0, PHASE_MS_MAX)
    .optional()
    .describe("The length of the fault phase. Faults begin within it, and end with it at the latest. Default: 6s."),
  coreHeights: integer(1, 10_000)
    .optional()
    .describe("Simulator: the blocks that an honest quorum must finalize while the other validators stay faulty. Default: 4."),
  viewsMax: integer(1, 100_000)
    .optional()
    .describe("Simulator: the views that it may take for them. Default: 40, plus 6 for each validator."),
  settleMsMax: wholeDuration(1, PHASE_MS_MAX)
    .optional()
    .describe("After the faults end, all validators must agree and every transaction must have an outcome within this time. Default: 1m."),
});

const speedSchema = strict({ from: wholeDuration(0, PHASE_MS_MAX).default(DEFAULT_SPEED_FROM_MS).describe("Default: 10s.") })
  .transform(({ from }) => ({ fromMs: from }))
  .describe("From this time to the end of the fault phase, the chain must keep half the speed that it has without the attack.");

function topologySchema(readText: TextReader) {
  const inline = strict({
    regions: listOf(text(64), { what: "names of regions", max: 64 }),
    roundTripMs: listOf(listOf(real(0, ROUND_TRIP_MS_MAX), { what: "round trips in ms", max: 64 }), {
      what: "rows of round trips in ms",
      max: 64,
    }),
  });
  const named = z.string().describe('"small", or the path of a JSON file.');
  const matrix = either([named, inline], (value) => (typeof value === "string" ? named : inline))
    .transform((value, context): unknown => {
      if (typeof value !== "string") return value;
      const loaded = loadMatrix(value, readText);
      if (loaded.ok) return loaded.matrix;
      context.issues.push({ code: "custom", message: loaded.message, input: value });
      return z.NEVER;
    })
    .pipe(inline);
  return variants("type", [
    strict({ type: tag("uniform"), delayMs: durationRange(60_000) }),
    strict({
      type: tag("regions"),
      regions: listOf(text(64), { what: "one region per validator", max: VALIDATORS_MAX }),
      matrix,
      jitter: real(0, 100).default(0),
      connectRoundTrips: integer(0, 64).exactOptional().describe("What opening a simulated connection takes. Default: 0."),
    }),
  ]);
}

/** The keys that each cluster has. */
function clusterShape(readText: TextReader) {
  return {
    validators: integer(1, VALIDATORS_MAX).optional().describe("The number of validators, each with weight 1. Default: 4."),
    weights: listOf(integer(1, WEIGHT_MAX), { what: "weights", min: 1, max: VALIDATORS_MAX })
      .optional()
      .describe('The voting weight of each validator, instead of "validators".'),
    topology: topologySchema(readText)
      .default(DEFAULT_TOPOLOGY as { type: "uniform"; delayMs: [number, number] })
      .describe("The network delay between validators. Default: 5ms to 15ms."),
    protocol: protocolSchema
      .default({})
      .describe(
        "Timeouts and limits. Real processes take only deltaMsMin, deltaMsMax, heartbeatMs, roundTripMs and the keys of state sync.",
      ),
    application: z
      .enum(["ledger", "null"], { error: 'must be ledger or "null", the latter in quotes' })
      .default("ledger")
      .describe('"null" only orders opaque bytes.'),
    finality: oneOf(["standard", "fast"]).optional().describe("fast: blocks can be final after one round of votes. Default: standard."),
    revision: integer(0, LATEST_REVISION).exactOptional().describe("The revision of the rules at genesis. Default: the latest."),
    sealing: sealingSchema.exactOptional().describe("Enables the encrypted mempool. {} gives the defaults."),
    builders: listOf(builderSchema, { what: "builders", min: 1, max: BUILDERS_MAX })
      .exactOptional()
      .describe("Block builders. Faults name them by the indices after those of the validators."),
    markets: marketsSchema.exactOptional().describe("Opens two order books with four traders."),
    members: membersSchema.exactOptional().describe("Lets the validator set change."),
    modules: modulesSchema.exactOptional().describe("Declared modules and their upgrade plans."),
    signers: signersSchema.exactOptional().describe("Simulator: validators with a remote signer and a standby node, and their faults."),
    workload: workloadSchema.prefault({}).describe("The transactions that clients send."),
    faults: listOf(timedFaultSchema, { what: "faults", max: FAULTS_MAX }).default([]).describe("What goes wrong, and when."),
    byzantine: listOf(byzantineEntrySchema, { what: "Byzantine validators", max: VALIDATORS_MAX * STRATEGIES.length })
      .default([])
      .describe("Validators that misbehave for the whole run."),
    expect: oneOf(["pass", "stall", "break"])
      .default("pass")
      .describe(
        "pass: all invariants hold. stall: nothing becomes final during the faults. break: agreement breaks, and the offenders are identified.",
      ),
    expectStateSync: listOf(integer(0, VALIDATORS_MAX - 1), { what: "validators", min: 1, max: VALIDATORS_MAX })
      .exactOptional()
      .describe("The run fails unless each of these validators loads a snapshot from its peers and starts from it."),
  };
}

function withOneSize<Schema extends z.ZodType<{ readonly validators?: unknown; readonly weights?: unknown }>>(schema: Schema): Schema {
  return schema
    .refine(({ validators, weights }) => validators === undefined || weights === undefined, {
      error: 'give either "validators" or "weights", not both',
      path: ["validators"],
    })
    .meta({ not: { required: ["validators", "weights"] } });
}

function fileSchema(readText: TextReader) {
  const ofCluster = clusterShape(readText);
  const { expect, expectStateSync, ...before } = ofCluster;
  const shape = {
    version: z.literal(1, { error: "must be 1, the version of this format, without quotes" }),
    name: text(200).default(DEFAULT_NAME).describe("The name in reports."),
    seed: integer(0, SEED_MAX).default(DEFAULT_SEED).describe("Seeds every random choice of the run."),
    ...before,
    phases: phasesSchema.default({}).describe("How long faults last, and how soon the cluster must recover."),
    ties: oneOf(["fifo", "shuffle"]).default("fifo").describe("The order of simulated events at the same time."),
    expect,
    expectStateSync,
    expectSpeed: speedSchema.exactOptional(),
    clusters: listOf(withOneSize(strict(ofCluster)), { what: "further clusters", min: 1, max: CLUSTERS_MAX - 1 })
      .exactOptional()
      .describe("Clusters 1, 2 and 3, each a chain of its own. The top level describes cluster 0, and all share its seed and phases."),
    bridge: bridgeSchema.exactOptional().describe("A bridge between clusters 0 and 1, with clients and relayers. {} gives the defaults."),
    $schema: z.string({ error: "must be the path of the JSON Schema" }).optional(),
  };
  return withOneSize(strict(shape, ["$schema"]));
}

type Defined<T> = { [Key in keyof T]?: Exclude<T[Key], undefined> };

function definedOf<T extends object>(value: T): Defined<T> {
  return Object.fromEntries(Object.entries(value).filter(([, item]) => item !== undefined)) as Defined<T>;
}

export const SCHEMA_WITHOUT_FILES = fileSchema(() => undefined);

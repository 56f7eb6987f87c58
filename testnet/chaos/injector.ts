/** Performs the commands of a scenario's faults, and collects the evidence of their effects.
 *  PF1 A command that was sent is no effect. The evidence comes from where the fault acts. */

import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { messageOf } from "../../node/command/failure.ts";
import type { Scenario } from "../../simulator/scenario/manifest.ts";
import { type EffectCount, effectsOf, NO_EFFECT } from "../../simulator/verdict/effects.ts";
import type { FaultEffects } from "../../simulator/verdict/verdict.ts";
import { segmentName, segmentsAmong } from "../../storage/logs/segment_header.ts";
import { factsOf } from "../cluster.ts";
import type { LiveCommand } from "../control/commands.ts";
import type { LiveTestnet } from "../control/live_testnet.ts";
import { storeOf } from "../control/store_faults.ts";
import { readEffectCount } from "../faults/effect_counts.ts";
import type { KernelCommand } from "../kernel/hosts.ts";
import { createRpcClient } from "../rpc_client.ts";
import type { Miss } from "./fault_schedule.ts";
import type { PlannedFault, ProcessPlan } from "./plan.ts";

export interface Injector {
  /** Sends the fault's first command before it returns. Neither this nor `lift` rejects. */
  inject(fault: PlannedFault): Promise<void>;
  lift(fault: PlannedFault): Promise<void>;
  /** Why commands were refused or failed. */
  readonly failures: readonly string[];
  /** The effects of the scenario's faults and strategies so far. */
  count(missed: ReadonlyMap<number, Miss>): Promise<readonly FaultEffects[]>;
}

export type InjectedTestnet = Pick<LiveTestnet, "perform" | "inForce" | "serving" | "servingBuilders" | "countConnections"> & {
  readonly files: { readonly directory: string };
};

type InjectedPlan = Pick<ProcessPlan, "scenario" | "written" | "faults" | "chaos">;

/** What was seen of one fault. */
interface Seen {
  /** As it began. */
  readonly fault: PlannedFault;
  /** Those under which the validators count. */
  readonly ids: number[];
  outages: number;
  storeChanges: number;
  /** Also true if there was nothing to inject it into. */
  isLifted: boolean;
  failure?: string;
}

/** A paused validator responds only when it resumes. */
const PROBE_MS_MAX = 5_000;

export function createInjector(testnet: InjectedTestnet, plan: InjectedPlan): Injector {
  const seen = new Map<number, Seen>();
  const failures: string[] = [];

  async function perform(command: LiveCommand | KernelCommand, own: Seen): Promise<void> {
    if (command.type === "kernel") return plan.chaos.hosts?.perform(command);
    const changesStore = command.type === "damage" || (command.type === "process" && command.act === "wipe");
    const digest = (): string => (changesStore ? digestOfJournal(storeOf(testnet.files.directory, command.validator)) : "");
    try {
      const before = digest();
      await testnet.perform(command);
      if (digest() !== before) own.storeChanges++;
      if (command.type === "fault") own.ids.push(...idsIn(command.slot));
    } catch (error) {
      own.failure ??= messageOf(error);
      failures.push(messageOf(error));
    }
  }

  const idsIn = (slot: string): readonly number[] => testnet.inForce.filter((fault) => fault.slot === slot).map(({ id }) => id);

  function rpcOf(node: number): string | undefined {
    const builder = node - plan.scenario.weights.length;
    return (testnet.serving.find((each) => each.validator === node) ?? testnet.servingBuilders.find((each) => each.builder === builder))
      ?.rpc;
  }

  return {
    async inject(planned) {
      const { index, begin, process, fault } = planned;
      const own: Seen = { fault: planned, ids: [], outages: 0, storeChanges: 0, isLifted: false };
      seen.set(index, own);
      const rpc = process === undefined ? undefined : rpcOf(process);
      if (process !== undefined && rpc === undefined && begin.length > 0) {
        own.failure = NO_EFFECT.down;
        own.isLifted = true;
        return;
      }
      // The faults of a conspiracy are in force from the start, under the same slot.
      own.ids.push(...begin.flatMap((command) => (command.type === "fault" ? idsIn(command.slot) : [])));
      for (const command of begin) await perform(command, own);
      if (process === undefined || own.failure !== undefined) return;
      own.outages = 1;
      const probed = responds(rpc).then((doesRespond) => {
        if (doesRespond && !own.isLifted) own.outages = 0;
      });
      if (fault.action.type !== "pause") await probed;
    },
    async lift({ index, end }) {
      const own = seen.get(index) as Seen;
      if (own.isLifted) return;
      own.isLifted = true;
      // A validator need not refuse a store that nothing has happened to.
      const isIntact = own.storeChanges === 0;
      for (const command of end) await perform(isIntact && "mustRefuse" in command ? { ...command, mustRefuse: false } : command, own);
    },
    failures,
    count: (missed) => countEffects(testnet, plan, { seen, missed }),
  };
}

async function countEffects(
  testnet: InjectedTestnet,
  { written: { scenario, origins }, faults, chaos }: InjectedPlan,
  { seen, missed }: { readonly seen: ReadonlyMap<number, Seen>; readonly missed: ReadonlyMap<number, Miss> },
): Promise<readonly FaultEffects[]> {
  const { weights, byzantine, builders = [] } = scenario;
  const nodes = factsOf(testnet.files.directory, { validators: weights.length, builders: builders.length }).map((facts) => dirname(facts));
  const inNodes = (ids: readonly number[]): number =>
    ids.flatMap((id) => nodes.map((node) => readEffectCount(node, id))).reduce((sum, count) => sum + count, 0);

  async function countFault({ index, unit }: PlannedFault): Promise<EffectCount> {
    const own = seen.get(index);
    if (own === undefined) return { count: 0, unit, reason: MISS_REASONS[missed.get(index) ?? "cancelled"] };
    const { outages, storeChanges, failure } = own;
    const evidence = { inValidators: inNodes(own.ids), outages, storeChanges, connections: testnet.countConnections };
    const counted = await own.fault.count({ ...evidence, inKernel: (slot) => chaos.hosts?.count(slot) ?? 0 });
    return { ...counted, unit, reason: failure?.split("\n")[0] ?? counted.reason };
  }

  const idsOf = (role: Scenario["byzantine"][number]): readonly number[] =>
    testnet.inForce.flatMap(({ id, action }) =>
      action.type === "byzantine" && action.validator === role.validator && action.strategy === role.strategy ? [id] : [],
    );
  // PF2: a fault that an early heal kept from beginning is not missing.
  const excused = scenario.faults.map((fault, index) =>
    missed.get(index) === "cancelled" ? { ...fault, isOptional: true as const } : fault,
  );
  return effectsOf(
    { ...scenario, faults: excused },
    {
      faults: await Promise.all(faults.map(countFault)),
      origins,
      byzantine: byzantine.map((role) => ({ count: inNodes(idsOf(role)) })),
      builders: nodes.slice(weights.length).map((node) => ({ count: readEffectCount(node, "unheldBids") })),
    },
  );
}

const MISS_REASONS: Readonly<Record<Miss, string>> = { ...NO_EFFECT, cancelled: "the faults were ended before it began" };

async function responds(rpc: string | undefined): Promise<boolean> {
  if (rpc === undefined) return false;
  const client = createRpcClient();
  const isAnswered = await client.get(rpc, "/health", PROBE_MS_MAX).then(
    () => true,
    () => false,
  );
  client.close();
  return isAnswered;
}

/** The hash of the newest segment, which is the one that damage changes. Empty without a journal. */
function digestOfJournal(store: string): string {
  const segment = existsSync(store) ? segmentsAmong(readdirSync(store), "journal").at(-1) : undefined;
  if (segment === undefined) return "";
  return createHash("sha256")
    .update(readFileSync(join(store, segmentName("journal", segment))))
    .digest("hex");
}

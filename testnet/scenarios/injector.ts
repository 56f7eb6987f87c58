/** Performs the commands of a scenario's faults, and collects the evidence of their effects.
 *  CF1 A command that was sent is no effect. The evidence comes from where the fault acts. */

import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { ByzantineRole } from "../../chaos/scenario/manifest.ts";
import { NO_EFFECT } from "../../chaos/verdict/effects.ts";
import type { FaultEffects } from "../../chaos/verdict/verdict.ts";
import { messageOf } from "../../command/failure.ts";
import { segmentName, segmentsAmong } from "../../storage/logs/segment_header.ts";
import type { LiveTestnet } from "../control/live_testnet.ts";
import { storeOf } from "../control/store_faults.ts";
import { isCausedByDiskError } from "../disk/error_exit.ts";
import type { CustomCommand, PlannedCommand } from "../faults/kinds/kind.ts";
import { createRpcClient } from "../monitor/rpc_client.ts";
import { ProcessEnded } from "../processes/processes.ts";
import { awaitsFault, type CountedPlan, type CountedTestnet, countEffects, countSeen, type Seen } from "./counts.ts";
import type { CustomFaultRunner } from "./custom_faults.ts";
import type { Miss } from "./fault_schedule.ts";
import { fileRolesOf } from "./hung_strategies.ts";
import type { PlannedFault, ProcessPlan } from "./plan.ts";

export interface Injector {
  /** Sends the fault's first command before it returns, unless `findHung` must look at its validator first. Neither this nor `lift` rejects. */
  inject(fault: PlannedFault): Promise<void>;
  lift(fault: PlannedFault): Promise<void>;
  /** CF4: whether this fault, which has begun, should last until its first effect. */
  awaitsEffect(fault: PlannedFault): Promise<boolean>;
  /** Why commands were refused or failed. */
  readonly failures: readonly string[];
  /** CF41, EF5: the user's own faults that failed, and the user's strategies that hung before a fault took their process. */
  readonly mistakes: readonly string[];
  /** The effects of the scenario's faults and strategies so far. */
  count(missed: ReadonlyMap<number, Miss>): Promise<readonly FaultEffects[]>;
}

export type InjectedTestnet = CountedTestnet & Pick<LiveTestnet, "perform" | "serving" | "servingBuilders">;

type InjectedPlan = CountedPlan & Pick<ProcessPlan, "stillMsMax">;

/** A paused validator responds only when it resumes. */
const PROBE_MS_MAX = 5_000;
const REPEAT_MS = 200;
const LATER_PROBES = { countMax: 10, msMax: 1_000 } as const;

/** What the injector needs for the code of users. */
interface OwnCode {
  readonly custom?: CustomFaultRunner;
  readonly findHung?: (roles: readonly ByzantineRole[]) => Promise<readonly string[]>;
}

export function createInjector(testnet: InjectedTestnet, plan: InjectedPlan, { custom, findHung }: OwnCode = {}): Injector {
  const seen = new Map<number, Seen>();
  const failures: string[] = [];
  const mistakes: string[] = [];

  async function perform(command: PlannedCommand, own: Seen): Promise<void> {
    if (command.type === "kernel") return plan.chaos.hosts?.perform(command);
    if (command.type === "custom") return performCustom(command, own);
    const changesStore = command.type === "damage" || (command.type === "process" && command.act === "wipe");
    const validators = plan.scenario.weights.length;
    const digest = (): string =>
      changesStore ? digestOfJournal(storeOf(testnet.files.directory, { node: command.validator, validators })) : "";
    const faultsBefore = testnet.inForce;
    try {
      // A new process would hide that the strategy of this one has hung.
      const roles = command.type === "process" && mistakes.length === 0 ? fileRolesOf(plan.scenario, command.validator) : [];
      if (findHung !== undefined && roles.length > 0) mistakes.push(...(await findHung(roles)));
      const before = digest();
      await testnet.perform(command);
      if (digest() !== before) own.storeChanges++;
      if (command.type === "fault") own.ids.push(...idsIn(command.slot));
    } catch (error) {
      // A validator cannot start on a disk that fails, and the end of that fault starts it (CF23).
      if (error instanceof ProcessEnded && isCausedByDiskError(error.exit, faultsBefore)) return;
      failures.push(noteFailure(own, error));
    }
  }

  async function performCustom(command: CustomCommand, own: Seen): Promise<void> {
    const onEffects = (count: number): void => {
      own.counted += count;
    };
    await custom?.perform(command, onEffects).catch((error: unknown) => mistakes.push(noteFailure(own, error)));
  }

  function noteFailure(own: Seen, error: unknown): string {
    own.failure ??= messageOf(error);
    return messageOf(error);
  }

  /** CF4: a fault that is over at once waits for something to act on, such as a connection that is being opened again. */
  async function repeatUntilEffect(own: Seen): Promise<void> {
    const untilMs = performance.now() + plan.stillMsMax;
    while (own.failure === undefined && (await countSeen(testnet, plan, own)).count === 0 && performance.now() < untilMs) {
      await pause(REPEAT_MS);
      for (const command of own.fault.begin) await perform(command, own);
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
      const own: Seen = { fault: planned, ids: [], outages: 0, storeChanges: 0, counted: 0, isLifted: false };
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
      if (planned.end.length === 0 && fault.isOptional !== true) await repeatUntilEffect(own);
      if (process === undefined || own.failure !== undefined) return;
      own.outages = 1;
      const probed = responds(rpc).then((doesRespond) => {
        if (doesRespond && !own.isLifted) own.outages = 0;
      });
      if (fault.action.type === "pause") void probed.then(() => probeAgain(own, rpc));
      else await probed;
    },
    async lift({ index, end }) {
      const own = seen.get(index) as Seen;
      if (own.isLifted) return;
      own.isLifted = true;
      // A validator need not refuse a store that nothing has happened to.
      const isIntact = own.storeChanges === 0;
      for (const command of end) await perform(isIntact && "mustRefuse" in command ? { ...command, mustRefuse: false } : command, own);
    },
    awaitsEffect: ({ index }) => awaitsFault(testnet, plan, seen.get(index) as Seen),
    failures,
    mistakes,
    count: (missed) => countEffects(testnet, plan, { seen, missed }),
  };
}

/** SIGSTOP takes effect when a process's main thread next runs. On busy cores the RPC server's thread may respond until then. */
async function probeAgain(own: Seen, rpc: string | undefined): Promise<void> {
  for (let count = 0; count < LATER_PROBES.countMax && own.outages === 0 && !own.isLifted; count++) {
    await pause(REPEAT_MS);
    if (!own.isLifted && !(await responds(rpc, LATER_PROBES.msMax))) own.outages = 1;
  }
}

async function responds(rpc: string | undefined, msMax = PROBE_MS_MAX): Promise<boolean> {
  if (rpc === undefined) return false;
  const client = createRpcClient();
  const isAnswered = await client.get(rpc, "/health", msMax).then(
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

/** E33 to E35: four validators with the shipped file store prune in turn. They crash before the first write of a pruning step, before the
 *  second, and so on until after the last: by a kill, by a power cut that loses unsynced content but keeps removals, and by one that
 *  tears sectors. Each must restart with an intact history and catch up. The validator set changes before and after. */

import type { SimulatedModule } from "../../chaos/module_sim.ts";
import { messageOf } from "../../command/failure.ts";
import { SCHEDULE_WINDOW_BLOCKS } from "../../consensus/leader_schedule.ts";
import type { StoreLimits } from "../../storage/limits.ts";
import { Height } from "../../types/ids.ts";
import type { CrashMode } from "../cluster/faulty_files.ts";
import { createFileDisk, type FileDisk } from "../cluster/file_disk.ts";
import type { SimulatedValidator } from "../cluster/simulated_validator.ts";
import { beginEpochScenario, type EpochScenarioResult, type EpochScenarioRun } from "./run_scenario.ts";
import type { EpochScenario } from "./scenario.ts";

const VALIDATORS = 4;
const SNAPSHOT_BLOCKS = 8;
const SCENARIO: EpochScenario = {
  name: "prune-and-crash",
  about: "Validators prune, and are killed or lose power at every write of a step; each starts again and catches up.",
  seats: VALIDATORS,
  nodes: VALIDATORS + 1,
  epochs: 2,
  snapshotBlocks: SNAPSHOT_BLOCKS,
  withinMs: 120_000,
  play: ({ after, join }) => after(300, () => join(VALIDATORS)),
};

export const PRUNE_AND_CRASH = { name: SCENARIO.name, about: SCENARIO.about, run };

/** Each step removes segments of every log, and the journal is written anew every few steps. */
const LIMITS: Partial<StoreLimits> = {
  blockSegmentBytesMax: 6_000,
  operationSegmentBytesMax: 1_000,
  finalitySegmentEntries: 6,
  journalBytesMax: 32_000,
  // Exactly what a restart reads again, on a chain without sealed transactions.
  stateSyncBlocks: SCHEDULE_WINDOW_BLOCKS,
  commonHeightsApart: SNAPSHOT_BLOCKS,
  commonSnapshotsKept: 1,
};
const LOGS = ["blocks", "finality", "operations"] as const;
const APPEND = "append journal before the frame";
const END = "the end of the step";
/** All other writes of a step are reached on the way to these. */
const NEEDED = [APPEND, ...LOGS.map((log) => `remove ${log} after the frame`), END];
/** How many of the oldest heights are read back, which covers several segments of each log. A restart reads the newer ones. */
const READ_HEIGHTS = 32;
const DOWN_MS = 100;
const LOOK_MS = 20;

/** Thrown when the run already has its result. */
class Over extends Error {}

interface Play {
  readonly epochRun: EpochScenarioRun;
  readonly disks: readonly FileDisk[];
  /** The node that crashes next. */
  turn: number;
}

async function run(modules: readonly SimulatedModule[]): Promise<EpochScenarioResult> {
  const disks: FileDisk[] = [];
  const epochRun = beginEpochScenario(SCENARIO, modules, []);
  const { fixture, nodes } = epochRun.stage.cluster;
  for (const node of nodes.slice(0, VALIDATORS)) {
    const identity = { chainId: fixture.chainId, validatorKey: fixture.storeKeys[node.index] as string };
    node.disk = await createFileDisk({ identity, storeId: node.disk.storeId, limits: LIMITS });
    disks.push(node.disk as FileDisk);
  }
  const play: Play = { epochRun, disks, turn: 0 };
  epochRun.start();
  try {
    for (const mode of ["contentLost", "kill", "torn"] as const) await crashEverywhere(play, mode);
    epochRun.stage.leave(0);
    await until(play, () => false);
  } catch (error) {
    if (!(error instanceof Over)) epochRun.fail(play.turn, messageOf(error));
  }
  await Promise.allSettled(disks.map(({ store }) => store.close()));
  return epochRun.result();
}

/** Steps differ in what they sync and remove. So a node crashes before the first write at which none has crashed yet, or else after the
 *  last one. */
async function crashEverywhere(play: Play, mode: "kill" | "contentLost" | "torn"): Promise<void> {
  const met = new Set<string>();
  while (!NEEDED.every((place) => met.has(place))) {
    const { oldestHeight, place } = await untilStep(play, met);
    met.add(place);
    await crash(play, { oldestHeight, place, mode: mode === "torn" ? { torn: met.size } : mode });
    play.turn = (play.turn + 1) % VALIDATORS;
  }
}

/** Runs until the current node has stopped within a pruning step or completed one. `oldestHeight` is the value before that step. */
async function untilStep(play: Play, met: ReadonlySet<string>): Promise<{ readonly oldestHeight: Height; readonly place: string }> {
  const disk = play.disks[play.turn] as FileDisk;
  for (;;) {
    await pass(play, LOOK_MS);
    const { oldestHeight } = disk.store;
    const passed: string[] = [];
    const hasEnded = await disk.prune((change) => {
      const place = `${change.replace(/-\d+\.log$/, "")} ${passed.includes(APPEND) ? "after" : "before"} the frame`;
      passed.push(passed.includes(place) ? `${place}, again` : place);
      return !met.has(passed.at(-1) as string);
    });
    if (hasEnded || disk.store.oldestHeight > oldestHeight) return { oldestHeight, place: hasEnded ? (passed.at(-1) as string) : END };
  }
}

async function crash(play: Play, step: { readonly oldestHeight: Height; readonly place: string; readonly mode: CrashMode }): Promise<void> {
  const { stage } = play.epochRun;
  const [disk, node] = [play.disks[play.turn] as FileDisk, stage.cluster.nodes[play.turn] as SimulatedValidator];
  const named = disk.store.oldestHeight;
  disk.crashMode = step.mode;
  stage.crash(node.index);
  await pass(play, DOWN_MS);
  const where = `ended (${JSON.stringify(step.mode)}) at "${step.place}"`;
  const opened = disk.open();
  const fault = opened.ok ? faultOf(disk, { least: named, mayBeLater: named === step.oldestHeight }) : opened.reason;
  if (fault !== undefined) throw new Error(`${where}: ${fault}`);
  const goal = Math.max(...play.disks.map(({ store }) => store.finalHeight)) + 1;
  stage.start(node.index);
  if (node.state !== "up") throw new Error(`${where}, it does not start again`);
  await until(play, () => node.status.finalHeight >= goal);
}

/** `least`: the oldest height when the process died. A frame that was written but not synced may have raised it. */
function faultOf({ store }: FileDisk, { least, mayBeLater }: { readonly least: Height; readonly mayBeLater: boolean }) {
  const { oldestHeight } = store;
  if (oldestHeight < least || (oldestHeight > least && !mayBeLater))
    return `its history begins with ${oldestHeight}, and began with ${least}`;
  for (let height = oldestHeight; height < oldestHeight + READ_HEIGHTS; height = Height.next(height)) {
    if (store.blockAt(height)?.header.height !== height || store.operation(height) === undefined) return `height ${height} is gone`;
  }
  return undefined;
}

function pass(play: Play, ms: number): Promise<void> {
  let hasPassed = false;
  play.epochRun.stage.after(ms, () => {
    hasPassed = true;
  });
  return until(play, () => hasPassed);
}

async function until({ epochRun, disks }: Play, isReached: () => boolean): Promise<void> {
  do {
    if (!epochRun.runUntil(() => isReached() || disks.some(({ isBusy }) => isBusy))) throw new Over();
    for (const disk of disks) await disk.settle();
  } while (!isReached());
}

/** Measures how fast a cluster recovers, and what one Byzantine validator costs the others. One testnet per size gets all faults in turn,
 *  and is polled every `LOOK_MS`. The Byzantine validator's cost is compared within the run, against the same validator when it gets the
 *  same commands and does nothing. */

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import type { ByzantineRole } from "../../chaos/scenario/manifest.ts";
import { OWN_RUNTIME } from "../../command/runtimes.ts";
import type { LiveCommand, ProcessAct } from "../../testnet/control/commands.ts";
import { claimDirectory, testnetDirectoryOf } from "../../testnet/control/directories.ts";
import { type KeptTestnet, keepTestnet } from "../../testnet/control/keeper.ts";
import type { LiveTestnet } from "../../testnet/control/live_testnet.ts";
import type { LiveStatus } from "../../testnet/control/status.ts";
import type { ClusterBench } from "./cluster.ts";
import { medianOf } from "./harness.ts";
import { type Figure, figure } from "./report.ts";

const SIZES = [4, 7] as const;
const LOAD = 40;
/** Views time out after twice their Δ, which grows while views are lost. */
const TIMING = { deltaMsMin: 100, deltaMsMax: 2_000, heartbeatMs: 1_000 };
const VIEW_TIMEOUT_MS_MAX = 2 * TIMING.deltaMsMax;
const LOOK_MS = 40;
const WARM_UP_MS = 8_000;
const SPLIT_MS = 5_000;
const DOWN_MS = 15_000;
const BLACKOUT_MS = 60_000;
/** All validators have just been killed, and a process grows in its first minute, with or without a flood. */
const SETTLE_MS = 60_000;
/** Calm and flooded phases alternate. */
const FLOOD_ROUNDS = 3;
const FLOOD_MS = 8_000;
const GIVE_UP_MS = 60_000;
const MIB = 2 ** 20;

export const RECOVERY_BENCHES: readonly ClusterBench[] = SIZES.map((validators) => ({
  name: `recovery-${validators}`,
  about: `${validators} validators are split, killed, flooded and cut off, under ${LOAD} transactions per second`,
  run: (_, say) => benchRecovery(validators, say),
}));

async function benchRecovery(validators: number, say: (line: string) => void): Promise<Figure[]> {
  const name = `bench-${process.pid}-${validators}`;
  claimDirectory(testnetDirectoryOf(name));
  const kept: KeptTestnet = await keepTestnet({
    name,
    validators,
    application: "ledger",
    load: LOAD,
    runtime: OWN_RUNTIME,
    chaos: { timing: TIMING, late: [], begin: [], seed: 0 },
    onProgress: () => undefined,
    onDown: () => undefined,
  });
  const interrupt = (): void => void kept.end().finally(() => process.exit(1));
  process.once("SIGINT", interrupt);
  try {
    await kept.testnet.start();
    const stage = stageOf(kept.testnet, validators);
    await sleep(WARM_UP_MS);
    const figures: Figure[] = [];
    for (const [what, measure] of Object.entries(MEASURES)) {
      say(`  ${what}`);
      figures.push(...(await measure(stage)));
    }
    return figures;
  } finally {
    process.off("SIGINT", interrupt);
    await kept.end();
  }
}

interface Stage {
  readonly all: readonly number[];
  readonly testnet: LiveTestnet;
  tell(command: LiveCommand): Promise<unknown>;
  act(act: ProcessAct, validator: number): Promise<unknown>;
  look(): Promise<LiveStatus>;
  /** Milliseconds that `end` and the first final block after it take together; null: none came. */
  untilFinalMs(end: () => Promise<unknown>): Promise<number | null>;
}

function stageOf(testnet: LiveTestnet, validators: number): Stage {
  const tell = (command: LiveCommand): Promise<unknown> => testnet.perform(command);
  const look = async (): Promise<LiveStatus> => (await tell({ type: "status" })) as LiveStatus;
  return {
    all: Array.from({ length: validators }, (_, index) => index),
    testnet,
    tell,
    look,
    act: (act, validator) => tell({ type: "process", act, validator }),
    async untilFinalMs(end) {
      const { finalHeight } = await look();
      const sinceMs = performance.now();
      await end();
      while (performance.now() < sinceMs + GIVE_UP_MS) {
        if ((await look()).finalHeight > finalHeight) return performance.now() - sinceMs;
        await sleep(LOOK_MS);
      }
      return null;
    },
  };
}

/** The order matters: a validator that flooded is distrusted for a minute, and the last measure ends the load. */
const MEASURES: Readonly<Record<string, (stage: Stage) => Promise<readonly Figure[]>>> = {
  "two halves": benchSplit,
  "one is killed": benchKilled,
  "everybody is killed": benchAllKilled,
  "one floods the others": benchFlood,
  "a minute without connections": benchBlackout,
};

async function benchSplit(stage: Stage): Promise<readonly Figure[]> {
  const middle = Math.floor(stage.all.length / 2);
  await partition(stage, [stage.all.slice(0, middle), stage.all.slice(middle)]);
  await sleep(SPLIT_MS);
  const value = await healed(stage);
  return [figure(`first final block after ${SPLIT_MS / 1_000} s in halves`, value, "ms", `≤ ${2 * VIEW_TIMEOUT_MS_MAX}`)];
}

/** A dead validator costs the views that it was to lead, until its turns are paused. */
async function benchKilled(stage: Stage): Promise<readonly Figure[]> {
  const { all, act, look } = stage;
  const killed = all.length - 1;
  await act("kill", killed);
  const before = lostViewsOf(await look());
  let longestMs = 0;
  const untilMs = performance.now() + DOWN_MS;
  while (performance.now() < untilMs) {
    longestMs = Math.max(longestMs, (await look()).quietMs);
    await sleep(LOOK_MS);
  }
  const lost = lostViewsOf(await look()) - before;
  await act("restart", killed);
  await level(stage);
  return [
    figure(`one killed for ${DOWN_MS / 1_000} s: longest time without a final block`, longestMs, "ms", `≤ ${VIEW_TIMEOUT_MS_MAX}`),
    figure("views lost meanwhile", lost, ""),
  ];
}

async function benchAllKilled(stage: Stage): Promise<readonly Figure[]> {
  const { all, act } = stage;
  await Promise.all(all.map((validator) => act("kill", validator)));
  const startedMs = performance.now();
  let servedMs = startedMs;
  const value = await stage.untilFinalMs(async () => {
    await Promise.all(all.map((validator) => act("restart", validator)));
    servedMs = performance.now();
  });
  await level(stage);
  return [
    figure("everybody killed: until the last one serves again", servedMs - startedMs, "ms"),
    figure("from there to a new final block", value === null ? null : startedMs + value - servedMs, "ms", "≤ 5000"),
  ];
}

async function benchBlackout(stage: Stage): Promise<readonly Figure[]> {
  await partition(
    stage,
    stage.all.map((validator) => [validator]),
  );
  await sleep(BLACKOUT_MS);
  const before = (await stage.look()).transactionsFinal;
  const healedMs = performance.now();
  const value = await healed(stage);
  const findings = await stage.testnet.conclude(healedMs + GIVE_UP_MS);
  const clearedMs = performance.now() - healedMs;
  const { transactionsFinal } = await stage.look();
  return [
    figure(`first final block after ${BLACKOUT_MS / 1_000} s without connections`, value, "ms", `≤ ${2 * VIEW_TIMEOUT_MS_MAX}`),
    figure("transactions that had waited", transactionsFinal - before, ""),
    figure("all of them final, on all validators", findings.length === 0 ? clearedMs : null, "ms", "≤ 10000"),
  ];
}

async function benchFlood(stage: Stage): Promise<readonly Figure[]> {
  const hostile = stage.all.length - 1;
  const calm: Window[] = [];
  const flooded: Window[] = [];
  const young = await observe(stage, hostile);
  await sleep(SETTLE_MS);
  for (let round = 0; round < FLOOD_ROUNDS; round++) {
    await setStrategy(stage, { validator: hostile, strategy: "byteFlood", chance: 0 });
    calm.push(await observe(stage, hostile));
    await setStrategy(stage, { validator: hostile, strategy: "byteFlood", chance: 1 });
    flooded.push(await observe(stage, hostile));
  }
  await setStrategy(stage, undefined);
  const latency = (windows: readonly Window[]): number => medianOf(windows.flatMap(({ latenciesMs }) => latenciesMs));
  const memory = (windows: readonly Window[]): number => Math.max(...windows.map(({ memoryBytes }) => memoryBytes));
  return [
    figure("median finality beside a quiet validator", latency(calm), "ms"),
    figure("the same while it floods", latency(flooded), "ms"),
    figure("the flood raises the median by", 100 * (latency(flooded) / latency(calm) - 1), "%", "≤ 25"),
    figure(
      "an honest validator's memory grows in its first minute, without a flood, by",
      (memory(calm.slice(0, 1)) - young.memoryBytes) / MIB,
      "MiB",
    ),
    figure("and the memory of an honest validator by", (memory(flooded) - memory(calm.slice(0, 1))) / MIB, "MiB", "≤ 64"),
  ];
}

interface Window {
  readonly latenciesMs: readonly number[];
  /** The peak memory of any honest validator. */
  readonly memoryBytes: number;
}

async function observe({ look }: Stage, hostile: number): Promise<Window> {
  const latenciesMs: number[] = [];
  let memoryBytes = 0;
  const untilMs = performance.now() + FLOOD_MS;
  while (performance.now() < untilMs) {
    const { finalityMs, validators } = await look();
    if (finalityMs !== null) latenciesMs.push(finalityMs);
    for (const row of validators) if (row.validator !== hostile) memoryBytes = Math.max(memoryBytes, row.memoryBytes ?? 0);
    await sleep(10 * LOOK_MS);
  }
  return { latenciesMs, memoryBytes };
}

/** Undefined makes the validator honest again. */
async function setStrategy({ tell, all }: Stage, role: ByzantineRole | undefined): Promise<void> {
  const slot = `byzantine ${all.length - 1}`;
  await tell({ type: "fault", slot, label: slot, actions: role === undefined ? [] : [{ type: "byzantine", ...role }] });
}

async function partition({ tell }: Stage, groups: readonly (readonly number[])[]): Promise<void> {
  await tell({ type: "fault", slot: "partition", label: "partition", actions: [{ type: "partition", groups }] });
}

const healed = ({ tell, untilFinalMs }: Stage): Promise<number | null> => untilFinalMs(() => tell({ type: "heal" }));

/** Waits until all validators serve and have caught up. */
async function level({ look }: Stage): Promise<void> {
  const untilMs = performance.now() + GIVE_UP_MS;
  while (performance.now() < untilMs) {
    const { validators, isFinal } = await look();
    if (isFinal && validators.every(({ behind }) => behind !== null && behind < 2)) return;
    await sleep(10 * LOOK_MS);
  }
}

/** The number of views since the first that made no block. */
const lostViewsOf = ({ finalHeight, validators }: LiveStatus): number => Math.max(...validators.map(({ view }) => view ?? 0)) - finalHeight;

/** CN4: what a flood at a full node costs the closed validators behind it. Each flood is compared with the calm before and after it.
 *
 *  The validators measure finality themselves, on transfers that go to their own RPC, so a busy flooder does not distort it. Where
 *  `taskset` exists they get half of the cores, and the full node and the flooder get the others. */

import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { writeGuestFiles } from "../../testnet/guests/guest_files.ts";
import { createTransferSource } from "../../testnet/load/transactions.ts";
import { createRpcClient, type RpcClient } from "../../testnet/monitor/rpc_client.ts";
import type { NetworkFiles } from "../../testnet/network/network_files.ts";
import { TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import { chooseFreePorts } from "../../testnet/network/ports.ts";
import { createSupervisor, type Supervisor } from "../../testnet/processes/processes.ts";
import { assert } from "../../types/assert.ts";
import { FLOODS, type FloodTarget } from "./closed_floods.ts";
import { type ClosedLoop, startClosedLoop } from "./closed_loop.ts";
import type { ClusterBench } from "./cluster.ts";
import { type MeasuredCluster, type MeasuredValidator, withMeasuredCluster } from "./measured_cluster.ts";
import { type Figure, figure } from "./report.ts";
import { readThreadTimes } from "./thread_times.ts";
import { readViews, type WarmUpPlan, warmUpBy } from "./warm_ups.ts";

const VALIDATORS = 4;
/** At 20 a second, four validators nearly fill one core, and their finality measures only the wait for it. */
const PROBES_PER_SECOND = 8;
const PROBES = { clients: 4, intervalMs: (1_000 * 4 * VALIDATORS) / PROBES_PER_SECOND, accounts: 64 } as const;
const ACCOUNTS_PER_FLOOD = 160;
/** A flood runs this long before it is measured. */
const SETTLE_MS = 1_500;
const DEADLINE_MS = 120_000;
const STOP_DEADLINE_MS = 5_000;
const ONLY = 0;

export const CLOSED_BENCH: ClusterBench = {
  name: "closed",
  about: `${VALIDATORS} closed validators at ${PROBES_PER_SECOND} transfers per second, calm and while their full node is flooded in ${FLOODS.length} ways`,
  async run(seconds, _, warmUps) {
    let address = "";
    const beforeStart = async (files: NetworkFiles): Promise<void> => {
      address = await closeValidators(files);
    };
    const accounts = PROBES.accounts + ACCOUNTS_PER_FLOOD * FLOODS.length;
    const plan = { validators: VALIDATORS, application: "ledger", accounts, receipts: true, beforeStart } as const;
    return withMeasuredCluster(plan, (cluster) => benchClosed(cluster, { address, ms: 1_000 * seconds, warmUps }));
  },
};

/** Returns the address of the one full node that all of them list. */
async function closeValidators({ validators }: NetworkFiles): Promise<string> {
  const configs = validators.map(({ configPath }) => ({ configPath, config: JSON.parse(readFileSync(configPath, "utf8")) }));
  const taken = configs.flatMap(({ config }) => [Number(config.listen[0].split("/")[4]), config.rpc.port]);
  const address = `/ip4/127.0.0.1/tcp/${await chooseFreePorts(1, taken)}`;
  for (const { configPath, config } of configs) writeFileSync(configPath, JSON.stringify({ ...config, closed: { ownNodes: [address] } }));
  return address;
}

async function benchClosed(
  cluster: MeasuredCluster,
  { address, ms, warmUps }: { readonly address: string; readonly ms: number; readonly warmUps: WarmUpPlan },
): Promise<Figure[]> {
  const { files, validators, sealingKey, signal } = cluster;
  assert(sealingKey !== undefined, "a ledger chain has a sealing key");
  const fullNode = await superviseFullNode(files, address);
  const client = createRpcClient();
  const ownCores = coresOf(process.pid);
  try {
    const { rpc } = await fullNode.start(ONLY, DEADLINE_MS);
    const isPinned = pinApart(ownCores, [validators.map(({ pid }) => pid), [process.pid, fullNode.pidOf(ONLY) as number]]);
    const accounts = files.accounts.slice(0, PROBES.accounts);
    const source = createTransferSource({ chainId: chainIdOf(files.genesis), accounts, lanes: VALIDATORS, operationsPerTransaction: 1 });
    const loop = startClosedLoop({ ...PROBES, targets: validators, batch: (lane) => source.batch(lane, 1), signal });
    await warmUpBy(warmUps, { pause: loop.pause, read: () => readViews(validators.map((validator) => validator.rpc)) });
    const target = { genesis: files.genesis, sealingKey, client, rpc, address, finalHeight: () => loop.height };
    const figures = await compareFloods(cluster, { loop, target, ms });
    await loop.stop();
    return [figure("validators have cores of their own (1: yes)", Number(isPinned), ""), ...figures];
  } finally {
    if (ownCores.length > 0) pin(process.pid, ownCores);
    client.close();
    await fullNode.stopAll(STOP_DEADLINE_MS);
  }
}

async function superviseFullNode({ directory }: NetworkFiles, listen: string): Promise<Supervisor> {
  const config = await writeGuestFiles({ directory, validators: VALIDATORS, name: "f0", twinOf: undefined, listen, fullNodes: [] });
  // An ordinary node: a measured one has no admission control, and would pass the whole flood on.
  const commandLine = commandLineOf(OWN_RUNTIME, "scripts/programs/launcher.ts", []);
  const input = JSON.stringify(["--config", config]);
  return createSupervisor({
    plans: [{ index: ONLY, name: "the full node", runtime: OWN_RUNTIME, commandLine, input, logPath: join(dirname(config), "log") }],
    cwd: PROJECT_ROOT,
    env: { ...process.env, SEALSTONE_PASSPHRASE: TESTNET_PASSPHRASE },
    // The next request of a flood fails, and ends the run.
    onCrash: () => undefined,
  });
}

async function compareFloods(
  { files, validators }: MeasuredCluster,
  { loop, target, ms }: { readonly loop: ClosedLoop; readonly target: Omit<FloodTarget, "accounts">; readonly ms: number },
): Promise<Figure[]> {
  const client = createRpcClient();
  async function measure(): Promise<Phase> {
    await loop.pause(SETTLE_MS);
    const from = await sample(client, validators);
    await loop.pause(ms);
    return phaseOf(from, await sample(client, validators));
  }
  /** A flood leaves a backlog, which would count as calm and as part of the next flood. Returns how long that has lasted. */
  async function drain(calmMs: number): Promise<number> {
    const startMs = performance.now();
    for (;;) {
      const from = await sample(client, validators);
      await loop.pause(SETTLE_MS);
      const isCalm = phaseOf(from, await sample(client, validators)).finalityMs < 3 * calmMs;
      if (isCalm || from.atMs - startMs > DEADLINE_MS) return from.atMs - startMs;
    }
  }
  try {
    let before = await measure();
    const figures = costFigures("calm", before);
    for (const [index, { name, isPaid, run }] of FLOODS.entries()) {
      const accounts = files.accounts.slice(PROBES.accounts + index * ACCOUNTS_PER_FLOOD).slice(0, ACCOUNTS_PER_FLOOD);
      const ending = new AbortController();
      const [sent, flooded] = await Promise.all([run({ ...target, accounts }, ending.signal), measure().finally(() => ending.abort())]);
      const drainedMs = await drain(before.finalityMs);
      const after = await measure();
      const ratio = (2 * flooded.finalityMs) / (before.finalityMs + after.finalityMs);
      figures.push(
        figure(`${name}: finality over calm`, ratio, "×", isPaid ? undefined : "≤ 1.1"),
        figure(`${name}: sent`, (1_000 * sent) / (SETTLE_MS + ms), "per s"),
        ...costFigures(name, flooded),
        figure(`${name}: calm again after`, drainedMs, "ms"),
      );
      before = after;
    }
    return figures;
  } finally {
    client.close();
  }
}

/** Sums over all validators, since their start. The last two are NaN on a system without /proc. */
type Sample = Readonly<Record<"atMs" | "finalitySeconds" | "probes" | "executed" | "cpuUs" | "readBytes", number>>;
/** Of one validator. */
type Phase = Readonly<Record<"finalityMs" | "executedPerSecond" | "cpuPercent" | "readKibPerSecond", number>>;

async function sample(client: RpcClient, validators: readonly MeasuredValidator[]): Promise<Sample> {
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
  const numberIn = (text: string, name: string): number => Number(new RegExp(`^${name}\\S* (\\S+)$`, "m").exec(text)?.[1]);
  const times = validators.map(({ pid }) => readThreadTimes(pid));
  const hasProc = !times.includes(undefined);
  const readBytes = hasProc ? sum(validators.map(({ pid }) => numberIn(readFileSync(`/proc/${pid}/io`, "utf8"), "rchar"))) : Number.NaN;
  const atMs = performance.now();
  const pages = await Promise.all(validators.map(({ rpc }) => client.get(rpc, "/metrics", DEADLINE_MS)));
  const metric = (name: string): number => sum(pages.map(({ text }) => numberIn(text, `sealstone_${name}`)));
  return {
    atMs,
    finalitySeconds: metric("finality_seconds_sum"),
    probes: metric("finality_seconds_count"),
    executed: metric("transactions_total") + metric("sealed_transactions_total"),
    cpuUs: hasProc ? sum(times.flatMap((threads) => [...(threads?.values() ?? [])].map(({ us }) => us))) : Number.NaN,
    readBytes,
  };
}

function phaseOf(from: Sample, to: Sample): Phase {
  const perSecond = (key: keyof Sample): number => (1_000 * (to[key] - from[key])) / (to.atMs - from.atMs) / VALIDATORS;
  return {
    finalityMs: (1_000 * perSecond("finalitySeconds")) / perSecond("probes"),
    executedPerSecond: perSecond("executed"),
    cpuPercent: perSecond("cpuUs") / 10_000,
    readKibPerSecond: perSecond("readBytes") / 1_024,
  };
}

const costFigures = (name: string, { finalityMs, executedPerSecond, cpuPercent, readKibPerSecond }: Phase): Figure[] => [
  figure(`${name}: mean finality`, finalityMs, "ms"),
  figure(`${name}: executed`, executedPerSecond, "tx/s"),
  figure(`${name}: a validator reads`, Number.isNaN(readKibPerSecond) ? null : readKibPerSecond, "KiB/s"),
  figure(`${name}: a validator's processor time`, Number.isNaN(cpuPercent) ? null : cpuPercent, "% of a core"),
];

/** The cores that a process may use. Empty without `taskset`. */
function coresOf(pid: number): readonly number[] {
  const { status, stdout } = spawnSync("taskset", ["-p", `${pid}`], { encoding: "utf8" });
  const mask = status === 0 ? /([0-9a-f]+)\s*$/.exec(stdout)?.[1] : undefined;
  return [...BigInt(`0x${mask ?? 0}`).toString(2)].reverse().flatMap((bit, core) => (bit === "1" ? [core] : []));
}

const pin = (pid: number, cores: readonly number[]): boolean => spawnSync("taskset", ["-acp", cores.join(), `${pid}`]).status === 0;

/** Gives each of two groups of processes half of the cores. Returns whether that worked. */
function pinApart(cores: readonly number[], groups: readonly [readonly number[], readonly number[]]): boolean {
  const half = Math.ceil(cores.length / 2);
  return cores.length > 1 && groups.every((pids, at) => pids.every((pid) => pin(pid, cores.slice(at * half, (at + 1) * half))));
}

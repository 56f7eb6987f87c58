/** Hosts a live testnet in its own directory, where other terminals find it, and serves its control socket. */

import { randomBytes } from "node:crypto";
import process from "node:process";
import { STRATEGIES } from "../../chaos/scenario/manifest.ts";
import { typedName } from "../byzantine/names.ts";
import { requireLoadable } from "../byzantine/strategy_option.ts";
import { type Dashboard, type DashboardOptions, openDashboard } from "../dashboard/server.ts";
import type { TestnetAccess } from "./banner.ts";
import { consoleCommandOf } from "./console.ts";
import { removeDirectory, type TestnetDirectory, testnetDirectoryOf, writeState } from "./directories.ts";
import { createLiveTestnet, type LiveOptions, type LiveTestnet } from "./live_testnet.ts";
import { describeStatus, type LiveStatus } from "./status.ts";
import { openControl } from "./wire.ts";

export type KeeperOptions = Omit<LiveOptions, "directory" | "control" | "onProcess" | "onFaults"> & {
  /** Called on `down`, which is answered when `end` has finished. */
  readonly onDown: () => void;
  /** Called when a validator reaches the trigger of this fault. Returns once the fault has been started, or false if the chaos run has
   *  not begun. */
  readonly onReached?: (fault: number) => boolean;
  /** DB5: called when all processes have ended. It may move the directory of the network, which is removed next. */
  readonly onEnded?: ((network: string, cluster: number) => void) | undefined;
  /** What `status` shows beside the state of the validators. Undefined until the testnet has started. */
  readonly access?: () => TestnetAccess | undefined;
};

export interface KeptTestnet {
  readonly testnet: LiveTestnet;
  /** Serves the dashboard with its chaos console, and returns its address. */
  openDashboard(options?: Pick<DashboardOptions, "ports" | "started" | "faucet" | "lend" | "accounts">): Promise<string>;
  /** Shuts down all processes, and removes all files and sockets. */
  end(): Promise<void>;
}

const RESPONSE_MS = 100;
/** The others need a scenario, or the simulator. */
const TYPED_STRATEGIES = STRATEGIES.filter((name) => name !== "scheduled" && name !== "uncheckedBatches");

/** The directory must have been claimed. Nothing starts before `testnet.start`. TN25: if this throws, the directory is gone. */
export async function keepTestnet(options: KeeperOptions): Promise<KeptTestnet> {
  const directory = testnetDirectoryOf(options.name, options.group?.index);
  const undo: (() => unknown)[] = [];
  try {
    if (options.strategyFiles !== undefined) await requireLoadable(options.strategyFiles);
    return await keep(options, directory, undo);
  } catch (error) {
    for (const step of undo) await step();
    removeDirectory(directory);
    throw error;
  }
}

/** Appends to `undo` whatever ends the things that it has created. */
async function keep(options: KeeperOptions, testnetDirectory: TestnetDirectory, undo: (() => unknown)[]): Promise<KeptTestnet> {
  const { name, validators, group, onDown } = options;
  const token = randomBytes(32).toString("hex");
  const processes: number[] = [];
  const gone = Promise.withResolvers<void>();
  let dashboard: Dashboard | undefined;
  let status: LiveStatus | undefined;
  const note = (): void => writeState(testnetDirectory, { pid: process.pid, token, validators, processes });
  const testnet = createLiveTestnet({
    ...options,
    name: testnetDirectory.name,
    onLook(seen) {
      status = seen;
      dashboard?.review();
      options.onLook?.(seen);
    },
    directory: testnetDirectory.network,
    control: { socket: testnetDirectory.socket, token },
    onProcess(pid) {
      processes.push(pid);
      note();
    },
    onFaults: (faults) => control.tell(faults),
  });
  const killAllNow = (): void => testnet.killAllNow();
  process.on("exit", killAllNow);
  undo.push(testnet.stop, () => process.off("exit", killAllNow));
  const control = await openControl({
    path: testnetDirectory.socket,
    token,
    faults: () => testnet.inForce,
    async onCommand(command) {
      if (isReached(command)) return options.onReached?.(command.fault);
      if (hasType(command, "status")) return { ...((await testnet.perform(command)) as LiveStatus), ...options.access?.() };
      if (!hasType(command, "down")) return testnet.perform(command);
      onDown();
      await gone.promise;
      return { done: `${name} has ended, and nothing of it is left` };
    },
  });
  undo.push(control.close);
  note();
  /** Uses the latest poll, since every open page asks for it constantly. */
  const latestStatus = async (): Promise<LiveStatus> => ({ ...(status ?? (await testnet.look())), guests: await testnet.lookAtGuests() });
  const performWords = async (text: string): Promise<unknown> => {
    const command = text === "status" ? ({ type: text } as const) : consoleCommandOf(text, validators);
    if (command.type === "help") return { done: command.text };
    if (command.type === "status") return latestStatus().then((latest) => ({ ...latest, done: describeStatus(latest) }));
    // The page asks for the status next, and must find the command's effect in it.
    return testnet.perform(command).finally(testnet.look);
  };
  return {
    testnet,
    async openDashboard(more) {
      const rpcOf = (validator: number) => testnet.serving.find((each) => each.validator === validator)?.rpc;
      dashboard ??= await openDashboard({
        ...more,
        validators,
        group,
        rpcOf,
        isHealthy: testnet.isHealthy,
        control: {
          token: group?.dashboardToken ?? randomBytes(32).toString("hex"),
          strategies: [...(options.strategyFiles ?? []), ...TYPED_STRATEGIES].map(typedName),
          perform: performWords,
        },
      });
      return dashboard.address;
    },
    async end() {
      dashboard?.close();
      await testnet.stop(() => options.onEnded?.(testnetDirectory.network, group?.index ?? 0));
      process.off("exit", killAllNow);
      removeDirectory(testnetDirectory);
      gone.resolve();
      // Lets the response to `down` go out.
      await new Promise((resolve) => setTimeout(resolve, RESPONSE_MS));
      control.close();
    },
  };
}

const hasType = (command: unknown, type: string): command is object =>
  typeof command === "object" && command !== null && "type" in command && command.type === type;

const isReached = (command: unknown): command is { readonly fault: number } => hasType(command, "reached") && "fault" in command;

/** Keeps a live testnet in a place of its own, where other terminals find it, and gives it a control socket. */

import { randomBytes } from "node:crypto";
import process from "node:process";
import { STRATEGIES } from "../../simulator/scenario/manifest.ts";
import { typedName } from "../byzantine/names.ts";
import { type Dashboard, openDashboard } from "../dashboard/server.ts";
import { placeOf, removeDirectory, writeState } from "./directories.ts";
import { createLiveTestnet, type LiveOptions, type LiveTestnet } from "./live_testnet.ts";
import type { LiveStatus } from "./status.ts";
import { openControl } from "./wire.ts";
import { commandOf } from "./words.ts";

export type KeeperOptions = Omit<LiveOptions, "directory" | "control" | "onProcess" | "onFaults"> & {
  /** Somebody says `down`, and gets an answer when `end` is done. */
  readonly onDown: () => void;
  /** A validator has met what this fault of the drill waits for. Returns when that fault is under way; false: the drill has not begun. */
  readonly onReached?: (fault: number) => boolean;
};

export interface KeptTestnet {
  readonly testnet: LiveTestnet;
  /** Serves a page that shows the testnet and can break it. Returns its address. */
  openDashboard(): Promise<string>;
  /** All processes end in order; no file and no socket is left. */
  end(): Promise<void>;
}

const ANSWER_MS = 100;

/** The place was taken before. Nothing starts before `testnet.start`. */
export async function keepTestnet(options: KeeperOptions): Promise<KeptTestnet> {
  const { name, validators, onDown } = options;
  const place = placeOf(name);
  const token = randomBytes(32).toString("hex");
  const processes: number[] = [];
  const gone = Promise.withResolvers<void>();
  let dashboard: Dashboard | undefined;
  let status: LiveStatus | undefined;
  const note = (): void => writeState(place, { pid: process.pid, token, validators, processes });
  const testnet = createLiveTestnet({
    ...options,
    onLook(seen) {
      status = seen;
      options.onLook?.(seen);
    },
    directory: place.network,
    control: { socket: place.socket, token },
    onProcess(pid) {
      processes.push(pid);
      note();
    },
    onFaults: (faults) => control.tell(faults),
  });
  const killAllNow = (): void => testnet.killAllNow();
  process.on("exit", killAllNow);
  const control = await openControl({
    path: place.socket,
    token,
    faults: () => testnet.inForce,
    async onCommand(command) {
      if (isReached(command)) return options.onReached?.(command.fault);
      if (!isDown(command)) return testnet.perform(command);
      onDown();
      await gone.promise;
      return { done: `${name} has ended, and nothing of it is left` };
    },
  });
  note();
  /** The words of the second terminal. How the testnet stands was just looked at: each page asks all the time. */
  const performWords = async (text: string): Promise<unknown> => {
    const words = text.split(/\s+/).filter((word) => word !== "");
    if (words.join() === "status" && status !== undefined) return status;
    return testnet.perform(commandOf(words, { validators, kinds: [] }));
  };
  return {
    testnet,
    async openDashboard() {
      const rpcOf = (validator: number) => testnet.serving.find((each) => each.validator === validator)?.rpc;
      dashboard ??= await openDashboard({
        ...{ validators, rpcOf, lend: testnet.lend },
        control: { token: randomBytes(32).toString("hex"), strategies: STRATEGIES.map(typedName), perform: performWords },
      });
      return dashboard.address;
    },
    async end() {
      dashboard?.close();
      await testnet.stop();
      process.off("exit", killAllNow);
      removeDirectory(place);
      gone.resolve();
      // The answer to `down` is on its way.
      await new Promise((resolve) => setTimeout(resolve, ANSWER_MS));
      control.close();
    },
  };
}

const isDown = (command: unknown): boolean =>
  typeof command === "object" && command !== null && "type" in command && command.type === "down";

const isReached = (command: unknown): command is { readonly fault: number } =>
  typeof command === "object" && command !== null && "type" in command && command.type === "reached" && "fault" in command;

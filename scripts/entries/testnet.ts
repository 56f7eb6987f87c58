/** Starts a testnet from a program or a test: real validators on this machine, which the caller can partition, kill and stop.
 *  `import { startTestnet } from "sealstone/testnet"`. */

import { join, resolve } from "node:path";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createRpc } from "../../client/rpc.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { CommandFailure } from "../../node/command/failure.ts";
import { OWN_RUNTIME, type RuntimeChoice } from "../../node/command/runtimes.ts";
import { readGenesis } from "../../node/config/genesis_file.ts";
import type { ProcessAct } from "../../testnet/control/commands.ts";
import { claimDirectory, testnetDirectoryOf } from "../../testnet/control/directories.ts";
import { keepTestnet } from "../../testnet/control/keeper.ts";
import type { LiveStatus } from "../../testnet/control/status.ts";
import { readAccounts } from "../../testnet/kept_network.ts";
import { runningMs } from "../../testnet/running_time.ts";
import type { AccountId, ChainId } from "../../types/ids.ts";

export type { LiveStatus } from "../../testnet/control/status.ts";

export interface TestnetOptions {
  /** The number of validators, 1 to 16. Defaults to 4. */
  readonly validators?: number;
  /** The file of your own application, as a path or a file URL. A relative path starts at the working directory. */
  readonly application?: string | URL;
  /** Transfers per second that the testnet itself submits. Defaults to 0. */
  readonly load?: number;
  /** The validators certify the results of transactions, so that `receipt` of a light client proves their codes. */
  readonly receipts?: boolean;
  readonly runtime?: RuntimeChoice;
  /** Receives progress messages during the start. */
  readonly onProgress?: (text: string) => void;
}

/** A funded account that the testnet itself does not use. */
export interface TestnetAccount {
  readonly id: AccountId;
  readonly seed: Uint8Array;
}

export interface Testnet extends AsyncDisposable {
  /** The name by which commands find it: `sealstone testnet status --name NAME`. */
  readonly name: string;
  /** The validators' RPC URLs, by index. */
  readonly urls: readonly string[];
  /** What a client must know to verify this chain. */
  readonly chainId: ChainId;
  readonly accounts: readonly TestnetAccount[];
  /** Serves the dashboard, which shows the testnet and can inject faults. Resolves with its URL. */
  openDashboard(): Promise<string>;
  status(): Promise<LiveStatus>;
  /** Cuts all links between the groups. Replaces an earlier partition. */
  partition(groups: readonly (readonly number[])[]): Promise<void>;
  /** Ends partitions and all other network faults. */
  heal(): Promise<void>;
  kill(validator: number): Promise<void>;
  pause(validator: number): Promise<void>;
  resume(validator: number): Promise<void>;
  /** Restarts a killed validator, and resolves when it serves again. */
  restart(validator: number): Promise<void>;
  /** Shuts all processes down and removes their files. */
  stop(): Promise<void>;
}

const VALIDATORS_DEFAULT = 4;
const VALIDATORS_MAX = 16;
const ACCOUNTS = 64;
const SEALING_DEADLINE_MS = 120_000;
const POLL_INTERVAL_MS = 100;
let started = 0;

/** Resolves when blocks are final and transactions can be sealed. Throws CommandFailure with advice. */
export async function startTestnet(options: TestnetOptions = {}): Promise<Testnet> {
  const { validators = VALIDATORS_DEFAULT, load = 0, receipts, runtime = OWN_RUNTIME, onProgress = () => undefined } = options;
  if (!Number.isInteger(validators) || validators < 1 || validators > VALIDATORS_MAX) {
    throw new CommandFailure("usage", `validators must be a whole number from 1 to ${VALIDATORS_MAX}, not ${validators}`);
  }
  const applicationFile = applicationFileOf(options.application);
  const name = `embedded-${process.pid}-${++started}`;
  const place = testnetDirectoryOf(name);
  claimDirectory(place);
  let ending: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    ending ??= kept.end();
    return ending;
  };
  const kept = await keepTestnet({
    name,
    validators,
    application: "ledger",
    applicationFile,
    load,
    receipts: receipts === true,
    runtime,
    onProgress,
    onDown: () => void stop(),
  });
  const { testnet } = kept;
  const act = (type: ProcessAct) => async (validator: number) => {
    await testnet.perform({ type: "process", act: type, validator });
  };
  try {
    const status = await testnet.start();
    const urls = status.validators.map(({ rpc }) => rpc ?? "");
    await Promise.all(urls.map(untilSealing));
    const accounts = await readAccounts(join(place.network, "accounts.json"));
    return {
      name,
      urls,
      chainId: chainIdOf(await readGenesis(join(place.network, "genesis.json"))),
      // The testnet's own load uses the first accounts.
      accounts: accounts.slice(-ACCOUNTS).map(({ account, seed }) => ({ id: account, seed })),
      openDashboard: kept.openDashboard,
      status: async () => (await testnet.perform({ type: "status" })) as LiveStatus,
      async partition(groups) {
        await testnet.perform({ type: "fault", slot: "partition", label: "partition", actions: [{ type: "partition", groups }] });
      },
      async heal() {
        await testnet.perform({ type: "heal" });
      },
      kill: act("kill"),
      pause: act("pause"),
      resume: act("resume"),
      restart: act("restart"),
      stop,
      [Symbol.asyncDispose]: stop,
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

function applicationFileOf(application: unknown): string | undefined {
  if (application === undefined) return undefined;
  if (application instanceof URL) return fileURLToPath(application);
  if (typeof application === "string") return application.startsWith("file:") ? fileURLToPath(application) : resolve(application);
  throw new CommandFailure("usage", 'application must name a file, such as "./names.ts": each validator is a process and loads it itself');
}

/** Waits for the sealing key, which the validators generate during the first blocks. */
async function untilSealing(baseUrl: string): Promise<void> {
  const rpc = createRpc({ baseUrl, deadlineMs: SEALING_DEADLINE_MS });
  for (const untilMs = runningMs() + SEALING_DEADLINE_MS; runningMs() < untilMs; await pause(POLL_INTERVAL_MS)) {
    const answer = await rpc.sealing();
    if (answer.ok && answer.value.type === "live") return;
  }
  throw new CommandFailure("liveness", `${baseUrl} has no sealing key after ${SEALING_DEADLINE_MS / 1_000} s; is the machine overloaded?`);
}

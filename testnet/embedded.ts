/** A testnet inside another program, as `startTestnet` returns it.
 *
 *  TN24 It can do all that the command can: its options become those of `up`, and it takes every command in the same words. */

import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import type { FaultInput } from "../chaos/faults/index.ts";
import type { Account } from "../client/keys.ts";
import type { FaucetReceipt, FaucetRequest } from "../client/testnet.ts";
import { CommandFailure, usageFailure } from "../command/failure.ts";
import { readOptionsAndWords } from "../command/options.ts";
import type { RuntimeChoice } from "../command/runtimes.ts";
import { createEd25519Signer } from "../crypto/ed25519_sodium.ts";
import { toHex } from "../types/bytes.ts";
import type { AccountId, ChainId } from "../types/ids.ts";
import { meantHint } from "../types/near.ts";
import { hostClusters } from "./clusters/hosted.ts";
import type { CustodyAccess } from "./control/banner.ts";
import { claimDirectory, randomNameOf, removeDirectory, testnetDirectoryOf } from "./control/directories.ts";
import type { HostedTestnet, StartedTestnet } from "./control/hosted_testnet.ts";
import { namesNoModule } from "./control/names.ts";
import type { LiveStatus } from "./control/status.ts";
import { type HostPlan, hostPlanOf, UP_OPTIONS, upOptionsOf } from "./control/up_options.ts";
import { COMMAND_OPTIONS, typedCommandOf, validatorOf } from "./control/words.ts";
import { endOf, liveCommandOf } from "./faults/live_command.ts";
import type { TestnetModule } from "./modules/module_testnet.ts";
import { readLogTail } from "./processes/processes.ts";

/** The options of `testnet up` that belong to no module. */
export interface EmbeddedOptions {
  /** The name by which commands find it. The same name and options give the same chain id. Defaults to a new name each time. */
  readonly name?: string | undefined;
  /** The port of `url`. Defaults to any free one, so that tests can run side by side. */
  readonly port?: number | undefined;
  /** The number of validators, 1 to 64. Defaults to 4. */
  readonly validators?: number | undefined;
  /** With `module: "consortium"`: further nodes, which `command("admit 4")` makes members. Defaults to 0. */
  readonly candidates?: number | undefined;
  /** The number of chains, 1 to 8, each with its own validators and all other options. Defaults to 1. */
  readonly clusters?: number | undefined;
  /** Closes the validators, and gives each a full node. `status().guests` has their RPC URLs. */
  readonly closed?: boolean | undefined;
  /** Places the validators in these regions in turn, with the delays between them, such as "eu,us,asia". */
  readonly regions?: string | undefined;
  /** The number of registered builders. Defaults to 0. */
  readonly builders?: number | undefined;
  /** The file of your own builder, as a path or a file URL. It is the first of `builders`, which then defaults to 1. */
  readonly builder?: string | URL | undefined;
  /** The files of your own Byzantine strategies, as paths or file URLs. `inject` and the dashboard know each by its name. */
  readonly strategy?: string | URL | readonly (string | URL)[] | undefined;
  /** Transactions per second that the testnet itself submits. Defaults to 0. */
  readonly load?: number | undefined;
  /** One or several workloads as `--workload` takes them, such as "markets:count=2". "all" is light traffic of every module. */
  readonly workload?: string | readonly string[] | undefined;
  readonly runtime?: RuntimeChoice | undefined;
  /** The file of your own application, as a path or a file URL. A relative path starts at the working directory. "null" only orders
   *  opaque bytes, and has no accounts. */
  readonly application?: string | URL | undefined;
  /** A venue file, whose chain the testnet runs with mock prices and some traders. A path or a file URL. */
  readonly venue?: string | URL | undefined;
  /** Runs anvil with a test USDC and the custody contract, so that all dollars come by deposit. Needs the optional peers of custody. */
  readonly custody?: boolean | undefined;
  /** A built-in module that genesis activates. */
  readonly module?: string | undefined;
  /** The parameters of `application`, or else of `module`. */
  readonly parameters?: Readonly<Record<string, string | number | bigint | boolean | Uint8Array>> | undefined;
  /** Whether the validators certify the results of transactions, so that clients can prove them. Defaults to true. */
  readonly receipts?: boolean | undefined;
  /** "shared": just over a third of the validators check each signature. Defaults to "all". */
  readonly signatures?: "all" | "shared" | undefined;
  /** Keeps each validator's keys in a remote signer. `command` can then name it, as in "kill signer0". */
  readonly signers?: boolean | undefined;
  /** With `signers`: gives each validator a second node. `command` names them as in "kill active0" and "restart standby0". */
  readonly standby?: boolean | undefined;
  /** "fast": most blocks are final after two message delays instead of three. Defaults to "standard". */
  readonly finality?: "standard" | "fast" | undefined;
  /** The revision of the rules. Defaults to the latest, or to 0 with `receipts: false`. */
  readonly revision?: number | undefined;
  /** Receives progress messages during the start. */
  readonly onProgress?: ((text: string) => void) | undefined;
}

/** A funded account that the testnet's own workload does not use. It can be passed to `createClient` as it is. */
export interface TestnetAccount extends Account {
  readonly id: AccountId;
  readonly seed: Uint8Array;
}

export interface ActiveFault {
  /** Ends this fault alone. A killed validator is restarted. Does nothing for a fault that took only a moment, such as a reset,
   *  or that another command has ended or replaced. */
  end(): Promise<void>;
}

/** One chain of a testnet. */
export interface TestnetCluster {
  /** The RPC and the faucet. Requests go to a healthy validator for as long as there is one. */
  readonly url: string;
  /** The validators' own RPC URLs, by index. */
  readonly urls: readonly string[];
  readonly builderUrls: readonly string[];
  /** What a client must know to verify this chain. */
  readonly chainId: ChainId;
  /** With custody: anvil, the contract, the token and funded wallets. */
  readonly custody: CustodyAccess | undefined;
  /** The same 64 accounts on every testnet. The first one operates the markets, if there are any. In a consortium,
   *  account i is that of member i. */
  readonly accounts: readonly TestnetAccount[];
  /** Funds an account, and opens it if needed. Resolves when the transfer is executed. */
  faucet(request: FaucetRequest): Promise<FaucetReceipt>;
  /** Resolves with the URL of the dashboard, which shows the testnet and can inject faults. */
  openDashboard(): Promise<string>;
  status(): Promise<LiveStatus>;
  /** The last lines of a validator's log, each a JSON text. */
  logs(validator: number): Promise<readonly string[]>;
  /** Injects a fault, written as in a scenario file: `{ type: "delay", from: 0, to: 3, by: "200ms" }`. */
  inject(fault: FaultInput): Promise<ActiveFault>;
  /** Runs a command as it is typed after `sealstone testnet`, such as "load 500" or "twin 3". Resolves with what the command prints. */
  command(line: string): Promise<string>;
  /** Cuts all links between the groups. Replaces an earlier partition. */
  partition(groups: readonly (readonly number[])[]): Promise<void>;
  /** Ends all faults of links, clocks and disks, and makes Byzantine validators honest. */
  heal(): Promise<void>;
  kill(validator: number): Promise<void>;
  pause(validator: number): Promise<void>;
  resume(validator: number): Promise<void>;
  /** Restarts a killed validator, and resolves when it serves again. */
  restart(validator: number): Promise<void>;
}

/** What it has of a cluster is that of cluster 0. */
export interface Testnet extends TestnetCluster, AsyncDisposable {
  /** The name by which commands find it: `sealstone testnet status --name NAME`. */
  readonly name: string;
  /** All clusters, by index. */
  readonly clusters: readonly TestnetCluster[];
  /** Shuts all processes down and removes their files. */
  stop(): Promise<void>;
}

/** Resolves when blocks are final and transactions can be sealed. Throws CommandFailure, and then leaves nothing behind (TN25). */
export async function startEmbedded(options: EmbeddedOptions, modules: readonly TestnetModule[]): Promise<Testnet> {
  const plan = embeddedPlanOf(options, modules);
  claimDirectory(testnetDirectoryOf(plan.name));
  const directories = Array.from({ length: plan.clusters ?? 1 }, (_, cluster) => testnetDirectoryOf(plan.name, cluster));
  const removeAtExit = (): void => {
    for (const directory of directories) removeDirectory(directory);
  };
  let ending: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    ending ??= hosted.end().finally(() => process.off("exit", removeAtExit));
    return ending;
  };
  const { onProgress = () => undefined } = options;
  const hosted = await hostClusters(plan, { modules, isPublished: false, onProgress, onDown: () => void stop() });
  // This runs after the handler that kills the processes, if the program exits without `stop`.
  process.on("exit", removeAtExit);
  try {
    const clusters = (await hosted.start()).map((each, cluster) => clusterOf(hosted.clusters[cluster] as HostedTestnet, each, plan));
    return { ...(clusters[0] as TestnetCluster), name: plan.name, clusters, stop, [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

function clusterOf(hosted: HostedTestnet, { access, files }: StartedTestnet, plan: HostPlan): TestnetCluster {
  return {
    url: access.url,
    urls: hosted.testnet.serving.map(({ rpc }) => rpc),
    builderUrls: access.builderUrls,
    chainId: access.chainId,
    custody: access.custody,
    accounts: (files.devAccounts ?? []).map(({ account, seed }) => ({ id: account, seed, sign: createEd25519Signer(seed) })),
    faucet: hosted.faucet,
    openDashboard: async () => hosted.dashboard,
    logs: async (validator) => readLogTail(join(files.directory, `v${validatorOf(String(validator), plan.validators)}`, "log")),
    ...controlsOf(hosted, plan),
  };
}

function controlsOf({ testnet: { perform, isCurrent } }: HostedTestnet, { validators }: HostPlan) {
  const status = async (): Promise<LiveStatus> => (await perform({ type: "status" })) as LiveStatus;
  const act = (type: "kill" | "pause" | "resume" | "restart") => async (validator: number) => {
    await perform({ type: "process", act: type, validator });
  };
  async function inject(fault: FaultInput): Promise<ActiveFault> {
    const command = liveCommandOf(fault, validators);
    const injection = Symbol(fault.type);
    await perform(command, injection);
    let end = endOf(command);
    return {
      async end() {
        const ending = end;
        end = undefined;
        if (ending !== undefined && isCurrent(injection)) await perform(ending);
      },
    };
  }
  return {
    status,
    inject,
    async command(line: string): Promise<string> {
      const { values, words } = readOptionsAndWords(line.trim().split(/\s+/), COMMAND_OPTIONS);
      if (["up", "down", "status", "logs"].includes(words[0] ?? ""))
        throw usageFailure(`"${words[0]}" is no command here: use startTestnet(), stop(), status() or logs()`);
      return ((await perform(typedCommandOf(words, values, validators))) as { readonly done: string }).done;
    },
    async partition(groups: readonly (readonly number[])[]): Promise<void> {
      await perform({ type: "fault", slot: "partition", label: "partition", actions: [{ type: "partition", groups }] });
    },
    async heal(): Promise<void> {
      await perform({ type: "heal" });
    },
    kill: act("kill"),
    pause: act("pause"),
    resume: act("resume"),
    restart: act("restart"),
  };
}

/** Reads the options as `up` reads its flags. Throws CommandFailure "usage". */
export function embeddedPlanOf({ onProgress: _, ...options }: EmbeddedOptions, modules: readonly TestnetModule[]): HostPlan {
  const table = upOptionsOf(modules);
  const values: Record<string, string | boolean | readonly string[]> = {
    name: randomNameOf("embedded"),
    port: "0",
    load: "0",
  };
  const flags = new Map(Object.keys(table).flatMap((flag) => (flag.startsWith("no-") ? [] : [[camelCaseOf(flag), flag] as const])));
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    const flag = flags.get(name);
    if (flag === undefined) {
      const known = [...flags.keys()];
      throw usageFailure(`startTestnet has no option "${name}"${meantHint(name, known)}; it takes ${known.join(", ")}`);
    }
    if (table[flag]?.multiple === true)
      values[flag] = [value].flat().map((each) => (name === "strategy" ? textOf(name, each) : String(each)));
    else if (table[flag]?.type === "string") values[flag] = textOf(name, value);
    else if (typeof value === "boolean") values[value ? flag : `no-${flag}`] = true;
    else throw usageFailure(`${name} must be true or false`);
  }
  try {
    return hostPlanOf(values, modules);
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    const nameOf = (_: string, no: string | undefined, flag: string): string => `${camelCaseOf(flag)}${no === undefined ? "" : ": false"}`;
    throw new CommandFailure(error.code, error.message.replace(/(?<![\w/"-])--(no-)?([a-z][a-z-]*)/g, nameOf), { cause: error });
  }
}

/** An option that `up` lacks is a module's, or a mistake that is compared with theirs. */
export function mayNameModules({ onProgress: _, ...options }: EmbeddedOptions): boolean {
  const plain = Object.keys(UP_OPTIONS).filter((flag) => !flag.startsWith("no-") && namesNoModule(["up", `--${flag}`]));
  return Object.entries(options).some(([name, value]) => value !== undefined && !plain.map(camelCaseOf).includes(name));
}

const camelCaseOf = (flag: string): string => flag.replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());

function textOf(name: string, value: unknown): string {
  if (value instanceof URL || (typeof value === "string" && value.startsWith("file:"))) return fileURLToPath(value);
  if (typeof value !== "object") return String(value);
  if (name === "application" || name === "strategy")
    throw usageFailure(`${name} must name a file, such as "./names.ts": each validator is a process and loads it itself`);
  const plain = (each: unknown): unknown => (each instanceof Uint8Array ? toHex(each) : typeof each === "bigint" ? `${each}` : each);
  return JSON.stringify(Object.fromEntries(Object.entries(value ?? {}).map(([key, each]) => [key, plain(each)])));
}

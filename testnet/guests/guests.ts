/** Processes that join a running testnet beside its validators. They end with it, and their failure does not end it. */

import { join } from "node:path";
import process from "node:process";
import { CommandFailure } from "../../command/failure.ts";
import { commandLineOf, PROJECT_ROOT, type RuntimeName } from "../../command/runtimes.ts";
import { applicationArguments } from "../../node/modules/application_option.ts";
import { TOKEN_VARIABLE } from "../control/token.ts";
import type { RpcClient } from "../monitor/rpc_client.ts";
import { fetchStatus } from "../monitor/rpc_shapes.ts";
import { TESTNET_PASSPHRASE } from "../network/parameters.ts";
import { launcherOf } from "../processes/launcher_program.ts";
import { createSupervisor, describeExit, ProcessEnded, type Supervisor } from "../processes/processes.ts";
import type { Route } from "../proxy/connections.ts";
import { closeNodes } from "./closed_layout.ts";
import { writeGuestFiles } from "./guest_files.ts";
import { listedFullNodes, reachOf } from "./guest_routes.ts";

export interface GuestRow {
  /** f0, f1, …: full nodes. t0, t1, …: a second process with a validator's key. */
  readonly guest: string;
  readonly state: "up" | "ended";
  /** Null while the process does not respond. */
  readonly finalHeight: number | null;
  readonly rpc: string | null;
}

export interface Guests {
  /** Resolves when the node serves. Throws CommandFailure if it fails to start. */
  addFullNode(): Promise<GuestRow>;
  /** TN45: closes the validators and builders, lets `start` start them, and then starts a full node for each validator. */
  startClosed<Result>(builders: number, start: () => Promise<Result>): Promise<Result>;
  /** The RPC of a validator's full node, while that is up. Undefined unless the validators are closed. */
  frontOf(validator: number): string | undefined;
  /** Starts a second process with this validator's key. Resolves with how it exited, or undefined if it still runs after a while. */
  addTwin(validator: number): Promise<TwinEnd | undefined>;
  look(): Promise<readonly GuestRow[]>;
  stop(): Promise<void>;
  killAllNow(): void;
}

export interface TwinEnd {
  readonly exitCode: number | null;
  readonly text: string;
}

interface Guest {
  readonly name: string;
  readonly supervisor: Supervisor;
  rpc: string | undefined;
  readonly ended: Promise<TwinEnd>;
  isUp: boolean;
}

const READY_MS_MAX = 60_000;
const TWIN_MS_MAX = 60_000;
const STOP_MS_MAX = 5_000;
const STATUS_MS_MAX = 2_000;
/** One process in each supervisor. */
const ONLY = 0;

export function createGuests(options: {
  readonly directory: string;
  readonly validators: number;
  readonly runtime: RuntimeName;
  readonly applicationFile?: string | undefined;
  readonly launcherArguments?: readonly string[] | undefined;
  readonly control: { readonly socket: string; readonly token: string };
  readonly client: RpcClient;
  readonly route?: Route | undefined;
  readonly onProcess: (pid: number) => void;
}): Guests {
  const { directory, validators, control } = options;
  const reach = reachOf(options.route);
  const guests: Guest[] = [];
  let isStopped = false;
  const counts = { f: 0, t: 0 };
  /** Of the closed validators' full nodes, which are the first guests. */
  let ownAddresses: readonly string[] | undefined;

  async function start(kind: "f" | "t", twinOf: number | undefined): Promise<Guest> {
    const position = counts[kind]++;
    const name = `${kind}${position}`;
    const own = kind === "f" ? ownAddresses : undefined;
    const listen = own?.[position];
    const from = { kind, position: twinOf ?? position };
    const fullNodes = own && (await listedFullNodes(from, own, reach));
    const addressOf = (validator: number, address: string) => reach({ from, to: { kind: "v", position: validator } }, address);
    const end = Promise.withResolvers<TwinEnd>();
    const config = writeGuestFiles({ directory, validators, name, twinOf, listen, fullNodes, addressOf });
    const args = ["--control", control.socket, ...(options.launcherArguments ?? [])];
    const commandLine = commandLineOf(options.runtime, launcherOf(args), args);
    const plan = { index: ONLY, name, runtime: options.runtime, commandLine, input: "", logPath: join(directory, name, "log") };
    const input = JSON.stringify(["--config", await config, ...applicationArguments(options.applicationFile)]);
    const supervisor = createSupervisor({
      plans: [plan],
      cwd: PROJECT_ROOT,
      env: { ...process.env, SEALSTONE_PASSPHRASE: TESTNET_PASSPHRASE, [TOKEN_VARIABLE]: control.token },
      onCrash(exit) {
        guest.isUp = false;
        end.resolve({ exitCode: exit.exitCode, text: describeExit(exit) });
      },
    });
    const guest: Guest = { name, supervisor, rpc: undefined, ended: end.promise, isUp: false };
    if (isStopped) throw new CommandFailure("usage", "the testnet has ended");
    guests.push(guest);
    try {
      const { rpc } = await supervisor.start(ONLY, READY_MS_MAX, input);
      Object.assign(guest, { rpc, isUp: true });
      const pid = supervisor.pidOf(ONLY);
      if (pid !== undefined) options.onProcess(pid);
    } catch (error) {
      if (!(error instanceof ProcessEnded) || twinOf === undefined) throw error;
      end.resolve({ exitCode: error.exit.exitCode, text: error.message });
    }
    return guest;
  }

  async function look({ name, rpc, isUp }: Guest): Promise<GuestRow> {
    const row = { guest: name, state: isUp ? "up" : "ended", rpc: rpc ?? null } as const;
    if (!isUp || rpc === undefined) return { ...row, finalHeight: null };
    return fetchStatus(options.client, rpc, STATUS_MS_MAX).then(
      ({ finalHeight }) => ({ ...row, finalHeight }),
      () => ({ ...row, finalHeight: null }),
    );
  }

  return {
    addFullNode: async () => look(await start("f", undefined)),
    async startClosed(builders, startNodes) {
      const { addresses, release } = await closeNodes({ directory, validators, builders, reach });
      const result = await startNodes().finally(release);
      ownAddresses = addresses;
      await Promise.all(addresses.map(() => start("f", undefined)));
      guests.sort((left, right) => Number(left.name.slice(1)) - Number(right.name.slice(1)));
      return result;
    },
    frontOf: (validator) => (ownAddresses !== undefined && guests[validator]?.isUp === true ? guests[validator].rpc : undefined),
    async addTwin(validator) {
      const guest = await start("t", validator);
      const late = new Promise<undefined>((resolve) => setTimeout(() => resolve(undefined), TWIN_MS_MAX).unref());
      return Promise.race([guest.ended, late]);
    },
    look: () => Promise.all(guests.map(look)),
    async stop() {
      isStopped = true;
      await Promise.all(guests.map(({ supervisor }) => supervisor.stopAll(STOP_MS_MAX)));
    },
    killAllNow() {
      for (const { supervisor } of guests) supervisor.killAllNow();
    },
  };
}

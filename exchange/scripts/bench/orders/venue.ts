/** Four validators with one spot market and 64 funded keys. The validators, their genesis and the SDK are all those of the given checkout,
 *  which may be an earlier release. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import type { Account, Rpc } from "../../../../client/index.ts";
import { OWN_RUNTIME } from "../../../../command/runtimes.ts";
import { inDirectory } from "../../../../scripts/bench/harness.ts";
import { createSupervisor, ProcessEnded, type Supervisor } from "../../../../testnet/processes/processes.ts";
import type { ChainId } from "../../../../types/ids.ts";
import type { FinalityMode } from "../../../../types/modules/fast_finality.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";

export type Sdk = typeof import("../../../../client/index.ts");

export interface Key {
  readonly account: Account;
  readonly seed: Uint8Array;
  /** Half of the keys buy and half sell, all at one price, so every second order fills. */
  readonly side: "buy" | "sell";
  /** The validator that it talks to. */
  readonly node: number;
}

export interface Venue {
  readonly sdk: Sdk;
  readonly hasLinks: boolean;
  readonly chainId: ChainId;
  readonly keys: readonly Key[];
  /** By validator. */
  readonly urls: readonly string[];
  rpcOf(node: number): Rpc;
  pidOf(node: number): number | undefined;
  kill(node: number): Promise<void>;
  restart(node: number): Promise<void>;
  /** Aborted when a validator exits by itself. */
  readonly signal: AbortSignal;
}

export const MARKET = { market: 1, base: 2, quote: 1, lot: 1_000, tickValue: 1 } as const;
export const REQUEST_DEADLINE_MS = 20_000;
const VALIDATORS = 4;
const KEYS = 64;
/** Enough for half a million orders of each key. */
const GRAINS = 1e13;
const READY_DEADLINE_MS = 180_000;
const STOP_DEADLINE_MS = 3_000;

/** The names that release 0.3.0 has for files, and for one export of each. */
const EARLIER_NAMES: Readonly<Record<string, readonly [path: string, today: string, earlier: string]>> = {
  "node/machine/bls_backend.ts": ["node/machine/bls_suite.ts", "loadBlsBackend", "loadBlsSuite"],
  "node/machine/sealing_backend.ts": ["node/machine/sealing_suite.ts", "loadSealingBackend", "loadSealingSuite"],
  "testnet/load/sealed_workload.ts": ["testnet/sealed_traffic.ts", "waitForSealingKey", "waitForSealingKey"],
};

/** The paths that earlier releases have for files that have moved. */
const EARLIER_PATHS: Readonly<Record<string, string>> = {
  "command/runtimes.ts": "node/command/runtimes.ts",
  "testnet/network/network_files.ts": "testnet/network_files.ts",
  "testnet/network/parameters.ts": "testnet/parameters.ts",
  "testnet/load/sealed_workload.ts": "testnet/sealed_workload.ts",
};

export async function importFrom(root: string, path: string): Promise<unknown> {
  const earlier = EARLIER_PATHS[path];
  if (earlier !== undefined && existsSync(join(root, earlier))) return import(pathToFileURL(join(root, earlier)).href);
  const renamed = existsSync(join(root, path)) ? undefined : EARLIER_NAMES[path];
  const loaded = await import(pathToFileURL(join(root, renamed?.[0] ?? path)).href);
  return renamed === undefined ? loaded : { [renamed[1]]: loaded[renamed[2]] };
}

async function partsOf(root: string) {
  const load = (path: string) => importFrom(root, path);
  return {
    sdk: (await load("client/index.ts")) as Sdk,
    ...((await load("crypto/hashes.ts")) as typeof import("../../../../crypto/hashes.ts")),
    ...((await load("command/runtimes.ts")) as typeof import("../../../../command/runtimes.ts")),
    ...((await load("node/machine/bls_backend.ts")) as typeof import("../../../../node/machine/bls_backend.ts")),
    ...((await load("node/machine/sealing_backend.ts")) as typeof import("../../../../node/machine/sealing_backend.ts")),
    ...((await load("scripts/package/prebuild.ts")) as typeof import("../../../../scripts/package/prebuild.ts")),
    ...((await load("testnet/network/network_files.ts")) as typeof import("../../../../testnet/network/network_files.ts")),
    ...((await load("testnet/network/parameters.ts")) as typeof import("../../../../testnet/network/parameters.ts")),
    ...((await load("testnet/load/sealed_workload.ts")) as typeof import("../../../../testnet/load/sealed_workload.ts")),
  };
}

export const hasLinksIn = (root: string): boolean => existsSync(join(root, "client", "links", "joining.ts"));

export interface VenuePlan {
  readonly root: string;
  readonly isWithoutTables: boolean;
  readonly isWithoutThreads?: boolean | undefined;
  readonly finality?: FinalityMode;
}

/** A checkout that has no tables or no threads would refuse the key. */
function configure({ root, isWithoutTables, isWithoutThreads }: VenuePlan, validators: readonly { readonly configPath: string }[]): void {
  const settings = {
    ...(isWithoutTables && existsSync(join(root, "crypto", "ed25519_tables")) && { signatureTables: false }),
    ...(isWithoutThreads && existsSync(join(root, "node", "threads")) && { threads: 0 }),
  };
  for (const { configPath } of validators) {
    const config = JSON.parse(readFileSync(configPath, "utf8")) as object;
    writeFileSync(configPath, JSON.stringify({ ...config, ...settings }));
  }
}

/** No process or file stays behind, also if this process exits meanwhile. */
export async function withVenue<Result>(plan: VenuePlan, work: (venue: Venue) => Promise<Result>): Promise<Result> {
  const { root } = plan;
  const parts = await partsOf(root);
  const { sdk } = parts;
  await parts.providePrebuild();
  return inDirectory(async (directory) => {
    const [{ suite: bls }, sealing] = await Promise.all([parts.loadBlsBackend(), parts.loadSealingBackend()]);
    const chain = { application: "ledger", parameters: parts.parametersFor("ledger", 0), receipts: true, devName: "orders" } as const;
    const people = { validators: VALIDATORS, accounts: KEYS, extraAssets: { count: 2, owners: KEYS }, builders: 0, takesBids: false };
    const files = await parts.writeNetworkFiles({ ...chain, ...people, directory, bls, sealing, finality: plan.finality });
    configure(plan, files.validators);
    const ending = new AbortController();
    const commandLine = parts.commandLineOf(OWN_RUNTIME, "scripts/programs/launcher.ts", []);
    const supervisor: Supervisor = createSupervisor({
      plans: files.validators.map(({ index, configPath }) => {
        const [input, logPath] = [JSON.stringify(["--config", configPath]), join(dirname(configPath), "log")];
        return { index, name: `validator ${index}`, runtime: OWN_RUNTIME, commandLine, input, logPath };
      }),
      cwd: root,
      env: { ...process.env, SEALSTONE_PASSPHRASE: parts.TESTNET_PASSPHRASE },
      onCrash: (exit) => ending.abort(new ProcessEnded(exit)),
    });
    process.prependOnceListener("exit", () => supervisor.killAllNow());
    const start = async (index: number): Promise<string> => (await supervisor.start(index, READY_DEADLINE_MS)).rpc;
    try {
      const urls = await Promise.all(files.validators.map(({ index }) => start(index)));
      const targets = () => urls.map((rpc, validator) => ({ rpc, validator }));
      const { signal } = ending;
      await parts.waitForSealingKey({ files, targets, nowMs: () => performance.now(), pause: (ms) => pause(ms, undefined, { signal }) });
      const accountOf = (funded: { readonly seed: Uint8Array } | undefined) => sdk.accountFromSeed(funded?.seed as Uint8Array) as Account;
      const venue: Venue = {
        sdk,
        urls,
        signal,
        hasLinks: hasLinksIn(root),
        chainId: parts.chainIdOf(files.genesis),
        keys: files.accounts.map((each, at) => ({
          account: accountOf(each),
          seed: each.seed,
          side: at % 2 ? "sell" : "buy",
          node: (at >> 1) % VALIDATORS,
        })),
        rpcOf: (node) => sdk.createRpc({ baseUrl: urls[node] as string, deadlineMs: REQUEST_DEADLINE_MS }),
        pidOf: (node) => supervisor.pidOf(node),
        kill: (node) => supervisor.kill(node),
        async restart(node) {
          urls[node] = await start(node);
        },
      };
      await openMarket(venue, accountOf(files.devAccounts?.[0]));
      return await work(venue);
    } finally {
      await supervisor.stopAll(STOP_DEADLINE_MS);
    }
  });
}

async function openMarket({ sdk, chainId, keys, rpcOf }: Venue, operator: Account): Promise<void> {
  async function send(account: Account, operations: readonly Operation[]): Promise<void> {
    const result = await sdk.createTrader({ rpc: rpcOf(0), chainId, account, deadlineMs: READY_DEADLINE_MS }).send(operations);
    if (result.type !== "executed" || result.status.code !== 0) throw new Error(`the market was not set up: ${describeResult(result)}`);
  }
  const assets = [MARKET.quote, MARKET.base];
  await send(operator, [...assets.map((asset) => sdk.admitAsset({ asset, grainDigits: 0, unit: 1e6 })), sdk.openMarket(MARKET)]);
  const funding = [sdk.openSubaccount(), ...assets.map((asset) => sdk.deposit({ asset, grains: GRAINS }))];
  await Promise.all(keys.map(({ account }) => send(account, funding)));
}

export const describeResult = (result: object): string =>
  JSON.stringify(result, (name, value) => (name === "transaction" ? undefined : typeof value === "bigint" ? String(value) : value));

/** How many heights a validator's indexes of orders and of accounts are behind its execution, and its memory. Undefined: no response. */
export async function healthOf(venue: Venue, node: number): Promise<{ readonly lag: number; readonly memoryBytes: number } | undefined> {
  const rpc = venue.rpcOf(node);
  const query = { account: (venue.keys[0] as Key).account.id, count: 1 };
  const response = await fetch(`${venue.urls[node]}/v1/status`, { signal: AbortSignal.timeout(REQUEST_DEADLINE_MS) }).catch(
    () => undefined,
  );
  const status = (await response?.json().catch(() => undefined)) as { executedHeight: number; memoryBytes: number } | undefined;
  const [fills, history] = await Promise.all([rpc.fills(query), rpc.history(query)]);
  if (status === undefined || !fills.ok || !history.ok) return undefined;
  const lag = status.executedHeight - Math.min(fills.value.toHeight, history.value.toHeight);
  return { lag: Math.max(0, lag), memoryBytes: status.memoryBytes };
}

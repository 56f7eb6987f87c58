/** SP30: the rows of `--against` that compare two installed packages with their defaults. */

import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { messageOf } from "../../../command/failure.ts";
import { PROJECT_ROOT } from "../../../command/runtimes.ts";
import { choosePortRange } from "../../docs/sandbox.ts";
import { createProject } from "../../package/project.ts";
import type { Checkout } from "../checkout.ts";
import { type ComparedRow, compareRow, describeRows, type Row } from "../comparison.ts";
import { inDirectory } from "../harness.ts";
import { compareWarm } from "../warm_pairs.ts";
import { type Load, msOf, runWindow, succeeded, type Window, warmUpUnder } from "./load.ts";
import { type Idle, initStore, measureIdle, REGISTRY, REPLICAS, readsOf, SETTLE_MS, type Store, startStore, writesOf } from "./store.ts";
import { type Context, clientsOf, initApplication, openWorkspace, processorMsOf, type Workspace } from "./workspace.ts";

type Both<Value> = Readonly<Record<"ours" | "theirs", Value>>;
type Plan = Context & { readonly pairs: number };
type Part = (workspaces: Both<Workspace>, plan: Plan) => AsyncGenerator<ComparedRow>;

/** The rows of a part share their clusters. */
const PARTS: Readonly<Record<string, Part>> = {
  "installed-commands": compareCommands,
  "installed-testnet": compareTestnets,
  "installed-application": compareApplications,
  "installed-store": compareStores,
  "installed-sql": compareRegistry,
  "git-install": compareGitInstalls,
};
export const INSTALLED = "installed";
export const INSTALLED_ROWS = [INSTALLED, ...Object.keys(PARTS)];

const UNDER_WAY = 64;
const RATE = { name: "calls/s", read: ({ perSecond }: Window) => perSecond };
const MEDIAN = { name: "median, ms", read: ({ medianMs }: Window) => medianMs };
const START_NODE = `const { startNode } = await import("sealstone/node");
const node = await startNode({ config: "net/127.0.0.1/v0/config.json", passphraseFile: "net/127.0.0.1/v0/passphrase" });
const { user, system } = process.cpuUsage();
await node.stop();
console.log((user + system) / 1000);`;

/** `installed` has the projects of `withInstalled`. A part that fails keeps its complete rows, and the other parts still run. */
export async function compareInstalled(installed: Both<Checkout>, only: readonly string[], plan: Plan): Promise<ComparedRow[]> {
  const rows: ComparedRow[] = [];
  for (const [name, part] of Object.entries(PARTS)) {
    if (!only.includes(name) && !(only.includes(INSTALLED) && name.startsWith(INSTALLED))) continue;
    await using theirs = await openWorkspace(installed.theirs, plan);
    await using ours = await openWorkspace(installed.ours, plan);
    try {
      for await (const row of part({ ours, theirs }, plan)) rows.push(row);
    } catch (error) {
      plan.signal.throwIfAborted();
      rows.push({ name, about: "its further rows", args: [], pairs: 0, figures: [], failure: messageOf(error) });
    }
  }
  return rows;
}

async function* compareTestnets(workspaces: Both<Workspace>, plan: Plan): AsyncGenerator<ComparedRow> {
  const up = "testnet up --load 0";
  const starts = { name: "testnet-up", about: `sealstone ${up}`, figures: [{ name: "until it returns, ms", read: (ms: number) => ms }] };
  yield await compareRuns(starts, workspaces, plan, async ({ sealstone }) => {
    const ms = await msOf(() => sealstone(up));
    await sealstone("testnet down");
    return ms;
  });
  const sides = await forBoth(workspaces, async (workspace) => {
    await workspace.sealstone(up);
    const clients = await clientsOf(workspace, UNDER_WAY);
    const pay = (from: number, options: { readonly sealed?: false } = {}) =>
      (clients[from] as (typeof clients)[number]).pay({ to: clients[(from + 1) % UNDER_WAY]?.account ?? "", amount: "1 USD", ...options });
    return { name: workspace.name, pay };
  });
  const row = (name: string, about: string) => ({ name, about: `proven pay, ${about}` });
  yield await compareLoads(row("pay-one-key", "one key"), sides, plan, ({ pay }) => ({ underWay: UNDER_WAY, call: () => pay(0) }));
  yield await compareLoads(row("pay-64-keys", "64 keys"), sides, plan, ({ pay }) => ({ underWay: UNDER_WAY, call: pay }));
  const lone = ({ pay }: typeof sides.ours): Load => ({ underWay: 1, call: () => pay(0, { sealed: false }) });
  yield await compareLoads(row("pay-alone", "unencrypted"), sides, plan, lone);
}

async function* compareCommands(workspaces: Both<Workspace>, plan: Plan): AsyncGenerator<ComparedRow> {
  const files = { name: "package", about: "the file that npm pack makes", figures: [{ name: "files", read: (count: number) => count }] };
  yield await compareRuns(files, workspaces, { ...plan, pairs: 1 }, async ({ run, installed }) =>
    Number(await run("bash", ["-o", "pipefail", "-c", 'tar -tzf "$0"/*.tgz | wc -l', installed.root])),
  );
  const scripts = {
    "--help": "sealstone --help",
    'import "sealstone"': `node --input-type=module -e 'import "sealstone"'`,
    pay: "sealstone pay 1 USD --from 0 --to 1",
    "account balance": "sealstone account balance 1",
  };
  async function run(workspace: Workspace): Promise<Record<string, number>> {
    const times: Record<string, number> = {};
    for (const [name, script] of Object.entries(scripts)) times[name] = await processorMsOf(script, workspace.run);
    return { ...times, startNode: Number((await workspace.run("node", ["--input-type=module", "-e", START_NODE])).at(-1)) };
  }
  // The first run fills the caches of compiled code, if a package has any.
  await forBoth(workspaces, async (workspace) => {
    await workspace.sealstone("testnet up --validators 1 --load 0");
    await workspace.sealstone(`network init net --validators 1 --port ${await choosePortRange()} --rpc-port ${await choosePortRange()}`);
    await run(workspace);
  });
  const figures = [...Object.keys(scripts), "startNode"].map((name) => ({
    name: `${name}, ms`,
    read: (times: Record<string, number>) => times[name],
  }));
  yield await compareRuns({ name: "commands", about: "processor time of a new process", figures }, workspaces, plan, run);
}

async function* compareGitInstalls(workspaces: Both<Workspace>, plan: Plan): AsyncGenerator<ComparedRow> {
  await forBoth(workspaces, async ({ name, installed }) => {
    if (installed.commit === undefined) throw new Error(`${name} has files that differ from every commit, so it has no git URL`);
  });
  const figures = [{ name: "processor time, s", read: (ms: number) => ms / 1_000 }];
  yield await compareRuns({ name: "git-install", about: "npm install of a git URL", figures }, workspaces, plan, ({ installed }) =>
    inDirectory((directory) => {
      const url = `git+${pathToFileURL(PROJECT_ROOT).href}#${installed.commit}`.replaceAll("'", "%27");
      const script = `npm install --allow-git=root --no-audit --no-fund --prefer-offline '${url}'`;
      return processorMsOf(script, createProject(join(directory, "project")).run);
    }),
  );
}

async function* compareApplications(workspaces: Both<Workspace>, plan: Plan): AsyncGenerator<ComparedRow> {
  const sides = await forBoth(workspaces, async (workspace) => {
    const application = await initApplication(workspace);
    await workspace.sealstone("testnet up --application app/names.ts --load 0");
    const [client] = await clientsOf(workspace, 1);
    const { names } = (client as NonNullable<typeof client>).use(application);
    let claimed = 0;
    return { name: workspace.name, call: () => succeeded(names.claim({ name: `name${++claimed}`, url: "https://example.org" })) };
  });
  const row = { name: "application", about: "proven names.claim, one key" };
  yield await compareLoads(row, sides, plan, ({ call }) => ({ underWay: UNDER_WAY, call }));
}

async function* compareStores(workspaces: Both<Workspace>, plan: Plan): AsyncGenerator<ComparedRow> {
  await forBoth(workspaces, (workspace) => initStore(workspace, REPLICAS));
  const figures = [{ name: "until the first write, ms", read: ({ firstWriteMs }: Store) => firstWriteMs }];
  const starts = { name: "store-start", about: "node start.ts of init --replica, on a new network", figures };
  yield await compareRuns(starts, workspaces, plan, async (workspace) => {
    await using stack = new AsyncDisposableStack();
    return await startStore(stack, workspace, { ...plan, project: REPLICAS });
  });
  await using stack = new AsyncDisposableStack();
  const stores = await forBoth(workspaces, async (each) => ({
    name: each.name,
    ...(await startStore(stack, each, { ...plan, project: REPLICAS })),
  }));
  await pause(SETTLE_MS, undefined, { signal: plan.signal });
  const idle: Omit<Row<Idle>, "args"> = {
    name: "store-idle",
    about: "one of four replicas, before any load",
    figures: [
      { name: "processor time, cores", read: ({ cores }) => cores },
      { name: "memory, MB", read: ({ megabytes }) => megabytes },
      { name: "with the parent's share", read: ({ megabytesInAll }) => megabytesInAll },
    ],
  };
  yield await compareRuns(idle, stores, plan, (store) => measureIdle(store, plan));
  const writes = { name: "store-writes", about: "PUT of 100 bytes" };
  yield await compareLoads(writes, stores, plan, ({ clients }) => writesOf(clients[0], UNDER_WAY));
  yield await compareLoads({ ...writes, name: "store-write-alone" }, stores, plan, ({ clients }) => writesOf(clients[0], 1));
  yield await compareLoads({ name: "store-read-alone", about: "linearizable GET" }, stores, plan, ({ clients }) => readsOf(clients[0]));
}

/** This checkout's registry in SQL beside the other's store on `replicate`, which also a release without SQL has. */
async function* compareRegistry(workspaces: Both<Workspace>, plan: Plan): AsyncGenerator<ComparedRow> {
  await using stack = new AsyncDisposableStack();
  const stores = await forBoth(workspaces, async (workspace) => {
    const project = workspace === workspaces.ours ? REGISTRY : REPLICAS;
    await initStore(workspace, project);
    return { name: workspace.name, ...(await startStore(stack, workspace, { ...plan, project })) };
  });
  await pause(SETTLE_MS, undefined, { signal: plan.signal });
  const writes = { name: "sql-writes", about: "PUT of 100 bytes, init --sql to init --replica" };
  yield await compareLoads(writes, stores, plan, ({ clients }) => writesOf(clients[0], UNDER_WAY));
  yield await compareLoads({ ...writes, name: "sql-write-alone" }, stores, plan, ({ clients }) => writesOf(clients[0], 1));
}

/** A lone call follows a row that has warmed up its cluster, so it only discards one window. */
async function compareLoads<Side extends { readonly name: string }>(
  { name, about }: { readonly name: string; readonly about: string },
  sides: Both<Side>,
  plan: Plan,
  loadOf: (side: Side) => Load,
): Promise<ComparedRow> {
  const { underWay } = loadOf(sides.ours);
  if (underWay === 1) {
    await forBoth(sides, (side) => runWindow(loadOf(side), { ...plan, seconds: plan.seconds / 2 }));
    return compareRuns({ name, about: `${about}, one at a time`, figures: [MEDIAN] }, sides, plan, (side) => runWindow(loadOf(side), plan));
  }
  const warm = await forBoth(sides, async (side) => ({
    name: side.name,
    warmUp: () => warmUpUnder(loadOf(side), plan),
    measure: ({ seconds }: { readonly seconds: number }) => runWindow(loadOf(side), { ...plan, seconds }),
  }));
  return compareWarm({ name, about: `${about}, ${underWay} under way`, args: [], figures: [RATE, MEDIAN] }, warm, plan);
}

/** Prints the row as soon as it is complete. */
async function compareRuns<Side extends { readonly name: string }, Result>(
  row: Omit<Row<Result>, "args">,
  sides: Both<Side>,
  { pairs, say, signal }: Plan,
  run: (side: Side) => Promise<Result>,
): Promise<ComparedRow> {
  say(`${row.name}: ${row.about}`);
  const runs = await forBoth(sides, async (side) => ({ name: side.name, run: () => run(side) }));
  const compared = await compareRow({ ...row, args: [] }, { sides: runs, pairs, say });
  signal.throwIfAborted();
  say(describeRows([compared]));
  return compared;
}

async function forBoth<From, To>({ ours, theirs }: Both<From>, make: (side: From) => Promise<To>): Promise<Both<To>> {
  return { theirs: await make(theirs), ours: await make(ours) };
}

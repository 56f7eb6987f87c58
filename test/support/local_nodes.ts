/** Nodes and commands of this release in the test's own process, on the files of a released network. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import pino from "pino";
import type { Test } from "tap";
import { createRpc, type Rpc } from "../../client/index.ts";
import { KEY_FILE_COST_MIN } from "../../crypto/key_file.ts";
import { LISTED_MODULES } from "../../modules/list.ts";
import { readConfig } from "../../node/config/config.ts";
import type { ReplaceableParts } from "../../node/machine/machine.ts";
import { PRODUCTION_PARTS, type RunningNode, startNode } from "../../node/node.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";
import { chooseFreePorts } from "../../testnet/network/ports.ts";
import { RELEASED_PASSPHRASE } from "../released/released_network.ts";

process.env.SEALSTONE_PASSPHRASE = RELEASED_PASSPHRASE;

export interface LocalNode extends RunningNode {
  readonly rpc: Rpc;
}

export async function startLocal(t: Test, configFile: string, parts: Partial<Parameters<typeof startNode>[1]> = {}): Promise<LocalNode> {
  const options = { passphrase: RELEASED_PASSPHRASE, log: pino({ level: "silent" }), acceptMissingCounter: false, resumeSigning: false };
  const config = { ...(await readConfig(configFile)), signatureWorkers: 0 };
  const closed = Promise.withResolvers<void>();
  const openStore: ReplaceableParts["openStore"] = async (wanted) => {
    const store = await (parts.openStore ?? PRODUCTION_PARTS.openStore)(wanted);
    const close = store.close.bind(store);
    return Object.assign(store, { close: () => close().finally(closed.resolve) });
  };
  const node = await startNode(config, { ...options, modules: LISTED_MODULES, ...PRODUCTION_PARTS, ...parts, openStore });
  // A node's own stop returns at a deadline, at which a busy machine may not have closed the store.
  const stop = (): Promise<void> => node.stop().then(() => closed.promise);
  t.teardown(stop);
  return { ...node, stop, rpc: createRpc({ baseUrl: node.rpcUrl, deadlineMs: 60_000 }) };
}

const readJson = (file: string): Record<string, unknown> => JSON.parse(readFileSync(file, "utf8")) as Record<string, unknown>;

export const addToJson = (file: string, more: object): void => writeFileSync(file, JSON.stringify({ ...readJson(file), ...more }));

/** The exit code of a command, and what it said. What tap writes meanwhile passes. */
export async function said(run: () => Promise<number>): Promise<{ readonly code: number; readonly text: string }> {
  const { stdout, stderr } = process;
  const [out, errors] = [stdout.write.bind(stdout), stderr.write.bind(stderr)];
  const texts: string[] = [];
  stdout.write = (text) => (String(text).startsWith("{") ? texts.push(String(text)) > 0 : out(text));
  stderr.write = (text) => texts.push(String(text)) > 0;
  try {
    return { code: await run(), text: texts.join("") };
  } finally {
    [stdout.write, stderr.write] = [out, errors];
  }
}

/** Writes NAME-keys.json, and returns the file of their public part. */
export async function makeKeys(directory: string, name: string): Promise<string> {
  const { text } = await said(() =>
    runCommandLine(["keygen", "--out", join(directory, `${name}-keys.json`), "--cost", String(KEY_FILE_COST_MIN)], {
      modules: LISTED_MODULES,
    }),
  );
  const file = join(directory, `${name}-public.json`);
  writeFileSync(file, text.slice(text.indexOf("{"), text.lastIndexOf("}") + 1));
  return file;
}

const DEADLINE_MS = 120_000;

export async function until(what: string, isTrue: () => Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + DEADLINE_MS; !(await isTrue()); await setTimeout(100)) {
    if (performance.now() > endMs) throw new Error(`waited in vain until ${what}`);
  }
}

export const jsonOf = async <Answer>({ rpcUrl }: RunningNode, path: string): Promise<Answer> =>
  (await (await fetch(`${rpcUrl}/v1/${path}`)).json()) as Answer;

/** Waits until every node has executed the block, and compares them. */
export async function blockOfAll(t: Test, nodes: readonly LocalNode[], height: number) {
  const blockOf = (node: LocalNode) => jsonOf(node, `blocks/${height}`);
  for (const node of nodes) await until(`block ${height} is executed`, async () => (await blockOf(node)).stateRoot !== undefined);
  const blocks = await Promise.all(nodes.map(blockOf));
  t.equal(new Set(blocks.map(({ hash, stateRoot }) => `${hash} ${stateRoot}`)).size, 1, `equal blocks and roots at height ${height}`);
  return blocks[0];
}

/** Starts a node with new keys and an empty store, which dials v0 (`node`) and its peers. Without "upgradedChain", genesis refuses its `role`. */
export async function joinUpgradedChain(t: Test, { directory, node, modules, name, role, refusal }) {
  const [port, rpcPort] = await chooseFreePorts(2);
  const [config, address] = [join(directory, name, "config.json"), `/ip4/127.0.0.1/tcp/${port}`];
  mkdirSync(join(directory, name));
  const { ed25519PublicKey: account } = readJson(await makeKeys(directory, name));
  const files = { genesis: "../genesis.json", keyFile: `../${name}-keys.json`, dataDirectory: "data" };
  const { peers } = readJson(join(directory, "v0", "config.json"));
  const all = [{ validator: 0, addresses: node.addresses }, ...peers.filter(({ validator }) => validator !== 0)];
  writeFileSync(config, JSON.stringify({ ...files, listen: [address], rpc: { port: rpcPort }, peers: all, ...role }));
  await t.rejects(startLocal(t, config, { modules }), new RegExp(`${refusal.source}.*"upgradedChain": true`));
  addToJson(config, { upgradedChain: true });
  const started = await startLocal(t, config, { modules });
  const { executedHeight } = await jsonOf(node, "status");
  await until(`${name} has caught up`, async () => (await jsonOf(started, "status")).executedHeight >= executedHeight);
  return { ...started, config, address, account };
}

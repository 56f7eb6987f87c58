/** A live testnet as people use it from one terminal after the other: four real validators, cut in halves, healed, and ended. It has a temporary
 *  directory of its own, so it meets no testnet of the user's. */

import { execFile } from "node:child_process";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { testnetAccount, testnetSeed } from "../../../client/testnet.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";
import type { LiveStatus } from "../../../testnet/control/status.ts";
import { toHex } from "../../../types/bytes.ts";

t.setTimeout(240_000);

const COMMAND_MS_MAX = 100_000;
const FINAL_MS_MAX = 30_000;
/** Many view timeouts, and several heartbeats. */
const STILL_MS = 3_000;

interface Answer {
  readonly exitCode: number;
  readonly result: Readonly<Record<string, unknown>>;
  readonly text: string;
}

const directory = await mkdtemp(join(tmpdir(), "ss-"));
const root = join(directory, `sealstone-testnets-${userInfo().uid}`);
t.teardown(() => rm(directory, { recursive: true, force: true }));

// Another program has the default port.
const squatter = createServer((_, response) => response.writeHead(404, { connection: "close" }).end());
await new Promise<void>((resolve) => squatter.listen(0, "127.0.0.1", resolve));
t.teardown(() => squatter.close());
const defaultPort = (squatter.address() as AddressInfo).port;

/** Resolves with the exit code, the first JSON value of the output, and the text for people. */
function run(script: string, words: readonly string[]): Promise<Answer> {
  const { command, args, env } = commandLineOf(OWN_RUNTIME, script, [...words, "--json"]);
  const { NODE_OPTIONS: _, SEALSTONE_NODE: __, ...own } = process.env;
  const options = {
    cwd: PROJECT_ROOT,
    env: { ...own, ...env, TMPDIR: directory, SEALSTONE_PORT: `${defaultPort}` },
    timeout: COMMAND_MS_MAX,
  };
  return new Promise((resolve, reject) => {
    const child = execFile(command, args, options, (error, stdout, text) => {
      if (stdout === "") reject(new Error(`${words.join(" ")}: ${error?.message ?? "no answer"} ${text}`));
      else resolve({ exitCode: child.exitCode ?? -1, result: JSON.parse(stdout.split(/\n(?=\{)/)[0] ?? ""), text });
    });
  });
}

const notify = (...words: readonly string[]): Promise<Answer> => run("scripts/testnet.ts", words);
const sealstone = (line: string): Promise<Answer> => run("scripts/sealstone.ts", line.split(" "));

const statusNow = async (): Promise<LiveStatus> => (await notify("status")).result as unknown as LiveStatus;

async function finalAbove(height: number): Promise<LiveStatus> {
  const untilMs = performance.now() + FINAL_MS_MAX;
  for (;;) {
    const status = await statusNow();
    if (status.finalHeight > height) return status;
    if (performance.now() > untilMs) throw new Error(`still at height ${height}: ${status.why}`);
  }
}

async function tradedAbove(origin: string, height: number): Promise<void> {
  for (const untilMs = performance.now() + FINAL_MS_MAX; performance.now() < untilMs;) {
    const answer = await fetch(`${origin}/nodes/0/v1/markets/1/fills?from=${height + 1}`);
    if (((await answer.json()) as { readonly fills?: readonly unknown[] }).fills?.[0] !== undefined) return;
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
  throw new Error(`no trade above height ${height}`);
}

t.test(
  "TN9: up, two against two, nothing final; heal, final again and traders trade; a full node joins, connections break; down, nothing is left",
  async (t) => {
    let following: Promise<Answer> | undefined;
    try {
      const up = await notify("up", "--name", "halves", "--validators", "4", "--workload", "markets:count=1,makers=1,takers=1");
      t.match(up, { exitCode: 0, result: { type: "up", name: "halves", isFinal: true, dashboard: /^http:/ } });
      const { url, chainId } = up.result;
      t.match(up.text, `Port ${defaultPort} is taken, so this testnet uses port ${new URL(String(url)).port}.`);
      const [banner = ""] = /RPC .*public.*\(4\) \w{64}/s.exec(up.text) ?? [];
      for (const part of [url, chainId, testnetAccount(0).id, toHex(testnetSeed(0)), / USD, .* ETH, .* BTC/]) t.match(banner, part);
      t.match((await notify("status")).text, banner);
      t.match(await sealstone("pay 12.5 ETH --from 0 --to 1"), { exitCode: 0 }, "TN21: found without a flag");
      t.match(await sealstone(`account faucet ${"ab".repeat(32)} 2.5 btc`), { result: { sent: [{ symbol: "BTC", amount: "2.5" }] } });
      t.match(await notify("partition", "0,1/2,3"), { exitCode: 0, result: { done: /in force/ } });
      // What was under way when the links were cut may still become final.
      await new Promise((resolve) => setTimeout(resolve, STILL_MS / 3));
      const { finalHeight } = await statusNow();
      await new Promise((resolve) => setTimeout(resolve, STILL_MS));
      const halved = await statusNow();
      t.match(halved, { finalHeight, isFinal: false, faults: [{ fault: "partition 0,1/2,3" }], why: /\{0, 1\} \{2, 3\}/ });
      t.equal((await notify("heal")).exitCode, 0);
      const healed = await finalAbove(finalHeight);
      t.match(healed, { isFinal: true, faults: { length: 0 }, why: null });
      const { origin } = new URL(String(up.result.dashboard));
      await tradedAbove(origin, healed.finalHeight);
      const lent = await fetch(`${origin}/account`, { method: "POST", headers: { origin } });
      t.match(await lent.json(), { seed: /^[0-9a-f]{64}$/ }, "the page that breaks it trades as well");
      following = notify("logs", "-f");
      t.match(await notify("pause", "7"), { exitCode: 1, result: { type: "failed", code: "usage", message: /there are 0 to 3/ } });
      t.match(await notify("add"), { exitCode: 0, result: { done: /^full node f0 has joined/ } });
      t.match(await notify("reset", "all"), { exitCode: 0, result: { done: /broken off/ } });
      t.match(await finalAbove(healed.finalHeight), { guests: [{ guest: "f0", state: "up" }] });
      // A process that stands still ends as well.
      t.equal((await notify("pause", "3")).exitCode, 0);
    } finally {
      t.match(await notify("down"), { exitCode: 0, result: { done: /nothing of it is left/ } });
    }
    t.match(await following, { exitCode: 0, text: /^v3 .* final height=/m }, "logs -f ends with the testnet");
    t.same(await readdir(root), [], "no file is left");
  },
);

t.test("up names the application, its page and its command, and status repeats the page", async (t) => {
  try {
    const { text, result } = await notify("up", "--validators", "1", "--application", "examples/names.ts");
    const page = `names, at ${result.url}/#/module/names\n`;
    t.equal(/^Application +(.*\n)/m.exec(text)?.[1], page);
    t.match(text, /^ +Use it +npx sealstone module names\b/m);
    t.notMatch(text, /sealstone pay/);
    t.match((await notify("status")).text, page);
  } finally {
    t.match(await notify("down"), { exitCode: 0 });
  }
});

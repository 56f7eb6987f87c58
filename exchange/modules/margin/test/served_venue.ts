/** A real validator with margin, and one feed whose price the test sets. */

import { execFile } from "node:child_process";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import { ClientError, margin, markets, oracles, testnetAccount } from "../../../../client/index.ts";
import { testnetSeed } from "../../../../client/testnet.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { createEd25519Signer } from "../../../../crypto/ed25519_sodium.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { oracles as feeds } from "../../oracles/api.ts";
import { encodeReporters } from "../../oracles/wire/feeds.ts";

export const FAST = { prove: false } as const;
/** The dashboard lends the last accounts. */
export const REPORTERS = [30, 31, 32, 33];

export type ServedVenue = Awaited<ReturnType<typeof serveVenue>>;

export async function serveVenue(module = "margin", { validators = 1 } = {}) {
  const net = await startTestnet({ validators, module });
  const clientOf = (index: number, options = {}) =>
    createNativeClient({ url: net.url, account: testnetAccount(index), ...options })
      .use(margin)
      .use(markets);
  /** Reporters send for as long as a test runs, so they sign natively and bypass the testnet's proxy, which runs in this process. */
  function reporterOf(index: number) {
    const account = { id: testnetAccount(index).id, sign: createEd25519Signer(testnetSeed(index)) };
    return createNativeClient({ url: net.urls, account }).use(margin);
  }
  const reporters = REPORTERS.map((index) => reporterOf(index).use(oracles));
  const price = { now: "50000" };
  const ending = new AbortController();
  async function report(): Promise<void> {
    while (!ending.signal.aborted) {
      const sent = reporters.map((each) => each.oracles.report({ "BTC/USD": price.now }, { ...FAST, signal: ending.signal }));
      await Promise.all([pause(700), ...sent.map((each) => each.catch((error) => error instanceof ClientError || Promise.reject(error)))]);
    }
  }
  const terms = { symbol: "BTC/USD", decimals: 2, jumpPpm: 100_000, reporters: encodeReporters(reporters.map(({ account }) => account)) };
  try {
    await clientOf(0).send([clientOf(0).use(feeds).oracles.operations.setFeed(terms)]);
    await clientOf(0).markets.admit({ asset: "USD", minimum: "10", ...FAST });
  } catch (error) {
    await net.stop();
    throw error;
  }
  const reporting = report();

  /** Starts a script of the project. `output` rejects if it fails. */
  function start(script: string, line: string, url = net.url) {
    const { command, args, env } = commandLineOf(OWN_RUNTIME, script, line.split(" "));
    const { promise: output, resolve, reject } = Promise.withResolvers<string>();
    const options = { cwd: PROJECT_ROOT, env: { ...process.env, ...env, SEALSTONE_NODE: url }, signal: ending.signal };
    const child = execFile(command, args, options, (error, stdout, stderr) =>
      error === null ? resolve(stdout) : reject(Object.assign(new Error(stdout + stderr), { code: error.code })),
    );
    // Not by its handle: Deno would give the signal as its end, whatever it does.
    function stop(): Promise<string> {
      process.kill(child.pid as number, "SIGINT");
      return output;
    }
    return { output, stop };
  }

  return {
    net,
    clientOf,
    reporterOf,
    start,
    sealstone: (line: string): Promise<string> => start("scripts/sealstone.ts", line).output,
    async setMark(mark: string): Promise<void> {
      price.now = mark;
      await until(async () => (await reporters[0]?.margin.contract("BTC-PERP"))?.mark === mark);
    },
    async [Symbol.asyncDispose]() {
      ending.abort();
      await reporting;
      await net.stop();
    },
  };
}

/** The test's own timeout ends a wait that is in vain. */
export async function until<T>(read: () => Promise<T>): Promise<NonNullable<T>> {
  for (;;) {
    const value = await read();
    if (value) return value;
    await pause(100);
  }
}

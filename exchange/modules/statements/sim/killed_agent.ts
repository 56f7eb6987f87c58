/** BR24 on real processes: every class of break is planted and must be found. Then `sealstone statement reconcile --repair` is killed during its
 *  repairs, again and again, and each missing payment must be made once. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import type { RealNodes } from "../../../../chaos/workload/module_workload.ts";
import { type Client, createClient } from "../../../../client/modules/client.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import { commandLineOf, OWN_RUNTIME } from "../../../../command/runtimes.ts";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { toHex } from "../../../../types/bytes.ts";
import { BREAK_CLASSES } from "../books/compare.ts";
import { statements } from "../client/index.ts";
import { type ReconcileOptions, reconcile } from "../commands/agent/agent.ts";
import type { Report } from "../commands/books/report_data.ts";
import { startNotingProxy } from "./noting_proxy.ts";
import { batchesOf, coverageOf, csvOf, namesIn, type Payment, plantBreaks } from "./planted_breaks.ts";

interface Cast {
  readonly owner: Uint8Array;
  readonly float: Uint8Array;
  readonly payees: readonly [string, string];
  /** Names the step under way; undefined at the end. */
  readonly note: (step: string | undefined) => void;
}

/** After the first signature of each run: before a node has the repair, and while it is being ordered. */
const KILL_DELAYS_MS = [0, 40];
const RETRY_MS = 300;
const DAILY_LIMIT = "1000000";

export async function runKilledAgent(nodes: RealNodes, cast: Cast): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-breaks-"));
  const remove = (): void => rmSync(directory, { recursive: true, force: true });
  nodes.signal.addEventListener("abort", remove, { once: true });
  try {
    await run(nodes, cast, directory);
  } catch (error) {
    if (!nodes.signal.aborted) throw error;
  } finally {
    cast.note(undefined);
    remove();
  }
}

async function run(nodes: RealNodes, { payees, note, ...seeds }: Cast, directory: string): Promise<void> {
  const { chainId, signal, report } = nodes;
  const { suite: bls } = await loadBlsBackend();
  const url = await startNotingProxy(nodes);
  const clientOf = (account: Uint8Array) => createClient({ url, chainId, checkpoint: "genesis", bls, account }).use(statements);
  while (nodes.urls().length === 0) await pause(RETRY_MS, undefined, { signal });
  const [owner, float] = [clientOf(seeds.owner), clientOf(seeds.float)];
  await persist(() => owner.statements.watch(undefined, { sealed: false, prove: false, signal }), signal);
  const { asset, sinceMs: timeMs, decimals = 0 } = await persist(() => owner.statements.read({ signal }), signal);
  const pay = (payments: readonly Payment[]) =>
    persist(() => owner.send(batchesOf(payments, { asset, size: payments.length }).flat(), { sealed: false, signal }), signal);
  const books = plantBreaks({ count: 30, breaks: BREAK_CLASSES.length, payees });
  await pay(books.payments);
  const [rows, file, journal] = [[...books.rows], join(directory, "book.csv"), join(directory, "journal.sqlite")];
  const save = (): void => writeFileSync(file, csvOf(rows, { timeMs, decimals }));
  const options = { account: owner.account, with: file, ...coverageOf(timeMs), float: float.account, signal };
  const expect = (found: Report, wanted: Iterable<string>): void => {
    const [has, should] = [namesIn(found), [...wanted]].map((names) => names.sort().join(", "));
    if (has !== should) report(`BR16: the report has ${has || "nothing"}, and not ${should}.`);
  };
  save();
  expect(await compareUntil(owner, options), books.planted);

  const missing = [1];
  for (const delayMs of KILL_DELAYS_MS) {
    note("kill of the agent during a repair");
    const reference = 1_000 + missing.length;
    missing.push(reference);
    rows.push({ to: payees[0], amount: BigInt(reference), reference });
    save();
    const flags = { ...options, grace: "0", dailyLimit: DAILY_LIMIT, journal, node: url };
    await killDuringRepair(flags, { seed: seeds.float, delayMs, signal });
  }
  note("repair of the missing payments");
  const repairing = { ...options, repair: { dailyLimit: DAILY_LIMIT, journal } };
  await compareUntil(float, repairing, ({ counts }) => counts.missing === 0);
  await pay(rows.slice(-1));
  const rest = [...books.planted].filter((name) => !name.startsWith("missing"));
  expect(await compareUntil(owner, options), [...rest, `duplicate ${missing.at(-1)}`]);
  const { entries } = await persist(() => float.statements.read({ signal }), signal);
  const paid = entries.flatMap(({ reference }) => reference ?? []).sort((a, b) => a - b);
  if (paid.join() !== missing.join()) report(`BR17: the float has paid the references ${paid}, and not ${missing}.`);
}

async function compareUntil(client: Client, options: ReconcileOptions, isDone = (_: Report): boolean => true): Promise<Report> {
  for (; ; await pause(RETRY_MS, undefined, { signal: options.signal })) {
    const found = await reconcile(client, options);
    if (found.status !== "unknown" && isDone(found)) return found;
  }
}

/** Waits for the module and for nodes that are down. A transaction that may be under way is resumed, and never signed anew. */
async function persist<Value>(step: () => Promise<Value>, signal: AbortSignal): Promise<Value> {
  for (let attempt = step; ; await pause(RETRY_MS, undefined, { signal })) {
    try {
      return await attempt();
    } catch (error) {
      if (!(error instanceof ClientError) || error.type === "executed") throw error;
      attempt = error.mayHappenUntil === "never" ? step : () => error.retry({ signal }) as Promise<Value>;
    }
  }
}

async function killDuringRepair(
  given: Readonly<Record<"account" | "with" | "from" | "cutOff" | "decimalMark" | "grace" | "dailyLimit" | "journal" | "node", string>>,
  { seed, delayMs, signal }: { readonly seed: Uint8Array; readonly delayMs: number; readonly signal: AbortSignal },
): Promise<void> {
  const names = ["account", "with", "from", "cutOff", "decimalMark", "grace", "dailyLimit", "journal", "node"] as const;
  const flags = names.flatMap((name) => [`--${name.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`, given[name]]);
  const line = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", [
    "statement",
    "reconcile",
    "--repair",
    "--watch",
    "--every",
    "300ms",
    ...flags,
  ]);
  const env = { ...process.env, ...line.env, SEALSTONE_SEED: toHex(seed) };
  const agent = spawn(line.command, line.args, { env, stdio: ["ignore", "ignore", "pipe"], signal, killSignal: "SIGKILL" });
  let log = "";
  agent.stderr.on("data", (chunk: Uint8Array) => {
    log = (log + chunk).slice(-2_000);
    // The kill must follow the signing of a repair, and the command shows that moment only by this line.
    if (log.includes("repairing reference")) setTimeout(() => agent.kill("SIGKILL"), delayMs);
  });
  await once(agent, "close");
  if (!log.includes("repairing reference")) throw new Error(`the agent has ended without a repair: ${log}`);
}

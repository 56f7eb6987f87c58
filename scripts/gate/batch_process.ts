/** The process of a batch: runs the test files that SEALSTONE_BATCH lists, in order, so that they share their imports. Each file gets
 *  a subtest in place of tap's root, which keeps its hooks, teardown and timeout to itself. The next file starts only when the event
 *  loop is empty, which is when a process of its own would have ended. */

import { registerHooks } from "node:module";
import { resolve } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import root from "tap";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { useHashPairs, useHashRoutines } from "../../crypto/hashes.ts";
import { useByteRoutines } from "../../types/bytes.ts";
import { BATCH_VARIABLE, BEGIN_MARK, END_MARK, LEAK_EXIT_CODE } from "./batch_output.ts";

/** How long a timer or socket may outlive the last test of its file. The test of a leak sets a shorter time. */
const LEAK_DEADLINE_MS = Number(process.env.SEALSTONE_LEAK_MS ?? 60_000);
const FILE_TIMEOUT_MS = Number(process.env.TAP_TIMEOUT ?? 30) * 1_000;
/** Stands in for tap. Its default export is a live binding. */
const TAP_OF_FILE =
  "data:text/javascript,let t; export { t as default }; export const test = (...args) => t.test(...args), use = (next) => { t = next; };";

const { use } = (await import(TAP_OF_FILE)) as { use(test: unknown): void };
registerHooks({
  resolve: (specifier, context, next) => (specifier === "tap" ? { url: TAP_OF_FILE, shortCircuit: true } : next(specifier, context)),
});

/** What a file could change for those after it, as far as it can be seen from here. */
const surroundings = (): string => JSON.stringify([process.cwd(), process.exitCode, Object.entries(process.env).sort()]);

async function runFile(file: string): Promise<void> {
  const startedMs = performance.now();
  // A node or a simulation installs native routines. A file that starts neither tests the portable ones.
  for (const reset of [useByteRoutines, useHashRoutines, useHashPairs]) reset(undefined);
  for (const stream of [process.stdout, process.stderr]) stream.write(`\n${BEGIN_MARK}${file}\n`);
  await root.test(file, { timeout: FILE_TIMEOUT_MS }, async (test) => {
    use(test);
    await import(pathToFileURL(resolve(PROJECT_ROOT, file)).href);
  });
  await emptyEventLoop();
  process.stdout.write(`\n${END_MARK}${Math.round(performance.now() - startedMs)}\n`);
}

async function emptyEventLoop(): Promise<void> {
  const deadline = setTimeout(() => {
    process.stderr.write(`still open: ${process.getActiveResourcesInfo().join(", ")}\n`);
    process.exit(LEAK_EXIT_CODE);
  }, LEAK_DEADLINE_MS);
  deadline.unref();
  // The immediate keeps the process alive for the next file.
  await new Promise((goOn) => process.once("beforeExit", () => setImmediate(goOn)));
  clearTimeout(deadline);
}

async function runBatch(files: readonly string[]): Promise<void> {
  root.setTimeout(0);
  // With its first output tap arranges to end when the event loop is empty.
  root.pass("the batch starts");
  process.removeAllListeners("beforeExit");
  const before = surroundings();
  for (const file of files) {
    await runFile(file);
    // The gate starts a new process for the remaining files.
    if (!root.passing() || surroundings() !== before) break;
  }
  root.end();
}

// Not awaited, because Deno ends a process whose event loop is empty during a top-level await.
void runBatch((process.env[BATCH_VARIABLE] ?? "").split("\n"));

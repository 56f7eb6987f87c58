/** Runs random operations through the ledger's markets and through their model: `npm run markets`, see exchange/modules/markets/sim/README.md. */

import process from "node:process";
import { loadModules } from "../../chaos/module_sim.ts";
import { CommandFailure, EXIT_CODES } from "../../command/failure.ts";
import { helpOf, integerOf, readOptions } from "../../command/options.ts";
import { createOutput } from "../../command/output.ts";
import { runCommand } from "../../command/run.ts";
import { MODULES } from "../../modules/index.ts";
import { compareMarkets, type Versions, versionsOfSeed } from "../modules/markets/sim/comparison.ts";

const OPERATIONS = 1_000_000;
/** A long-lived ledger reaches no new states, so each seed starts a new one with other markets. */
const OPERATIONS_OF_SEED = 50_000;

const OPTIONS = {
  operations: { type: "string", value: "N", about: `random operations in all (${OPERATIONS})` },
  seed: { type: "string", value: "N", about: `of the first ${OPERATIONS_OF_SEED} operations; the next ones follow from the next seed (1)` },
  markets: {
    type: "string",
    value: "1|2|upgrade",
    about: "the version of the markets, or an upgrade from 1 to 2 in each seed's run (by the seed)",
  },
  json: { type: "boolean", about: "the result as one line of JSON on standard output" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npm run markets -- [options]        (with Deno: deno task markets [options])",
  about: "Compares the ledger's markets with their model over random blocks: result codes, events, state roots, and the checks MC1 to MC3.",
  examples: ["npm run markets -- --operations 100000 --seed 7"],
  notes: "Exit codes: 0 equal, 1 usage, 129 they differ.",
});

const VERSIONS: readonly Versions[] = [1, 2, "upgrade"];

async function main(args: readonly string[]): Promise<number> {
  const values = readOptions(args, OPTIONS, { hasVerdict: true });
  if (values.help === true) {
    process.stdout.write(`${USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const wanted = integerOf(values.operations, { name: "--operations", min: 1, max: 1e12, fallback: OPERATIONS });
  const first = integerOf(values.seed, { name: "--seed", min: 0, max: 1e12, fallback: 1 });
  const versions = VERSIONS.find((each) => String(each) === values.markets);
  if (values.markets !== undefined && versions === undefined) throw new CommandFailure("usage", "--markets takes 1, 2 or upgrade");
  const modules = await loadModules(MODULES);
  const nowMs = (): number => performance.now();
  const output = createOutput({ json: values.json === true, stdout: process.stdout, stderr: process.stderr, nowMs });
  const startedMs = nowMs();
  const total = { blocks: 0, operations: 0, fills: 0 };
  let difference: string | undefined;
  for (let seed = first; total.operations < wanted && difference === undefined; seed++) {
    const operations = Math.min(OPERATIONS_OF_SEED, wanted - total.operations);
    const before = total.operations;
    const run = compareMarkets({
      modules,
      seed,
      operations,
      versions: versions ?? versionsOfSeed(seed),
      onProgress: (now) => output.live(`seed ${seed}, ${before + now.operations} operations`),
    });
    for (const name of ["blocks", "operations", "fills"] as const) total[name] += run[name];
    if (run.difference !== undefined) difference = `seed ${seed}, ${run.difference}`;
  }
  const seconds = Math.round((nowMs() - startedMs) / 1_000);
  output.say(difference ?? `equal: ${total.operations} operations in ${total.blocks} blocks with ${total.fills} trades, ${seconds} s`);
  output.event({ type: "markets", ...total, seconds, difference: difference ?? null });
  return difference === undefined ? EXIT_CODES.ok : EXIT_CODES.safety;
}

await runCommand({ name: "markets", run: main });

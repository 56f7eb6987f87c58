/** `npm run fuzz`: mutates valid inputs of our decoders for as long as asked. scripts/README.md describes it. */

import { randomInt } from "node:crypto";
import process from "node:process";
import { CommandFailure, EXIT_CODES } from "../../command/failure.ts";
import { helpOf, integerOf, readOptions, required } from "../../command/options.ts";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE, runCommand } from "../../command/run.ts";
import { fuzz, replayCommand } from "./supervisor.ts";

const SECONDS = 60;
const SEED_MAX = 2 ** 32 - 1;

const OPTIONS = {
  seconds: { type: "string", value: "N", about: `how long to go on; 0 makes one round over the targets (${SECONDS})` },
  seed: { type: "string", value: "N", about: "decides every mutation (a random one)" },
  target: {
    type: "string",
    value: "TEXT",
    about: "only targets whose names contain it: wire, transaction, snapshot, modules, store, text, client",
  },
  case: { type: "string", value: "N", about: "replays one case of --seed and --target" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npm run fuzz -- [options]        (with Deno: deno task fuzz [options])",
  about: "Mutates valid inputs of the decoders. A failure prints the command that replays it.",
  examples: ["npm run fuzz -- --seconds 600 --seed 7", "npm run fuzz -- --target store/journal"],
  notes: "Exit codes: 0 nothing found, 1 usage, 129 a decoder failed.",
});

async function main(args: readonly string[]): Promise<number> {
  const values = readOptions(args, OPTIONS);
  const say = (line: string): void => void process.stdout.write(`${line}\n`);
  if (values.help === true) {
    say(USAGE);
    return EXIT_CODES.ok;
  }
  const isReplay = values.case !== undefined;
  const seedText = isReplay ? required(values.seed, "--seed N") : values.seed;
  const plan = {
    seed: integerOf(seedText, { name: "--seed", min: 0, max: SEED_MAX, fallback: randomInt(SEED_MAX) }),
    seconds: integerOf(values.seconds, { name: "--seconds", min: 0, max: 1_000_000, fallback: SECONDS }),
    target: isReplay ? required(values.target, "--target NAME") : (values.target ?? ""),
    index: isReplay ? integerOf(values.case, { name: "--case", min: 0, max: 1e12, fallback: 0 }) : undefined,
  };
  // Leaving through `exit` ends the worker too.
  for (const signal of END_SIGNALS) process.on(signal, () => process.exit(INTERRUPTED_EXIT_CODE));
  say(`seed ${plan.seed}`);
  const { targets, failures } = await fuzz(plan);
  if (targets.length + failures.length === 0)
    throw new CommandFailure("usage", `no target matches "${plan.target}"; --seconds 0 lists all`);
  for (const { name, cases, accepted } of targets) say(`${name.padEnd(36)} ${String(cases).padStart(9)} cases, ${accepted} accepted`);
  for (const failure of failures) say(`\nFAILED ${failure.target}: ${failure.reason}\nReplay: ${replayCommand(failure)}`);
  say(`\n${targets.reduce((sum, { cases }) => sum + cases, 0)} cases of seed ${plan.seed}, ${failures.length} failed`);
  return failures.length === 0 ? EXIT_CODES.ok : EXIT_CODES.safety;
}

await runCommand({ name: "fuzz", run: main });

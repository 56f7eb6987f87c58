/** A program for Node: lists the flags of the commands that its arguments name, such as "sealstone testnet up" and "npm run chaos", as JSON.
 *
 *  Each command starts from its script in package.json and is stopped when it hands its arguments to commander, so hidden flags are listed too and no
 *  command does any work. One process serves all commands, because loading the node's modules takes most of the time. */

import { readFileSync, writeSync } from "node:fs";
import { registerHooks } from "node:module";
import process from "node:process";
import { Command } from "commander";

const ROOT = new URL("../../", import.meta.url);
const { bin, scripts } = JSON.parse(readFileSync(new URL("package.json", ROOT), "utf8")) as Record<
  "bin" | "scripts",
  Record<string, string>
>;
const listing: Record<string, string[]> = {};
const current = { command: "", run: 0 };

/** `--flag=` takes a value. `<0>` is a first argument, and `[0]` says that it may be left out. Each choice is listed behind its flag or argument. */
function list(command: Command, heading: string): void {
  const flags = command.options.flatMap(({ long, short, required, optional, argChoices = [] }) => {
    const value = required || optional ? "=" : "";
    return [...[long, short].flatMap((flag) => (flag === undefined ? [] : flag + value)), ...argChoices.map((each) => `${long}=${each}`)];
  });
  const words = command.registeredArguments.flatMap(({ required, argChoices = [] }, index) => [
    `<${index}>`,
    ...(required ? [] : [`[${index}]`]),
    ...argChoices.map((each) => `<${index}>=${each}`),
  ]);
  listing[heading] ??= [...words, ...flags];
  for (const each of command.commands) for (const name of [each.name(), ...each.aliases()]) list(each, `${heading} ${name}`);
}

/** The subcommand that a line runs, by name or by default. */
function namedBy(command: Command, [word, ...rest]: readonly string[]): Command {
  const fallback: unknown = Reflect.get(command, "_defaultCommandName");
  const next = command.commands.find((each) => each.name() === word) ?? command.commands.find((each) => each.name() === fallback);
  return next === undefined ? command : namedBy(next, rest);
}

function stop(this: Command, args: readonly string[] = []): never {
  delete listing[current.command];
  list(current.command === "sealstone" ? this : namedBy(this, args), current.command);
  throw new Error("the flags are listed");
}
Object.assign(Command.prototype, { parse: stop, parseAsync: stop });

// A script runs its command when it is imported, so each command gets new copies of the files that do so.
registerHooks({
  resolve(specifier, context, next) {
    const found = next(specifier, context);
    const isOurs = found.url.startsWith(ROOT.href) && !found.url.includes("/node_modules/");
    const runs = isOurs && /^ *(if \(isMainThread\) )?await (runCommand|runProgram)\(/m.test(readFileSync(new URL(found.url), "utf8"));
    return runs ? { ...found, url: `${found.url}?run=${current.run}` } : found;
  },
});

function lineOf(command: string): readonly string[] {
  const [first, ...rest] = command.split(" ");
  // Only shell completion loads all commands.
  const named = rest.length === 0 ? ["complete"] : rest;
  if (first === "sealstone") return [String(bin.sealstone).replace("dist/", "").replace(/\.js$/, ".ts"), ...named];
  const [, name = "", ...words] = rest;
  return [...(/\S+\.ts\b.*/.exec(scripts[name] ?? "")?.[0].split(" ") ?? []), ...words];
}

const exit = process.exit.bind(process);
Object.assign(process, { exit: () => undefined }).setMaxListeners(0);
process.stdout.setMaxListeners(0);
process.env.SEALSTONE_SOURCES = "1";
for (const command of process.argv.slice(2)) {
  const [script, ...words] = lineOf(command);
  if (script === undefined) continue;
  Object.assign(current, { command, run: current.run + 1 });
  // A command that reads its arguments without commander refuses this flag, and does no work either.
  process.argv.splice(2, process.argv.length, ...words, "--no-such-flag");
  await import(new URL(script, ROOT).href);
}
writeSync(1, JSON.stringify(listing));
exit(0);

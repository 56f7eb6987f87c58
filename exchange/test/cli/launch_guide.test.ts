/** Counts the commands of the launch guide, in whose blocks a comment says who runs the lines below it. The long gate runs the page. */

import t from "tap";
import { blocksOf } from "../../../scripts/docs/blocks.ts";

const OPERATORS = [1, 2, 3, 4, 5, 6].map((number) => `Operator ${number}`);
const COMMANDS_MAX = 15;

/** Every simple command counts, also `echo` and `sleep`. The head and the end of a loop do not. */
const commandsOf = (script) =>
  script
    .replaceAll("\\\n", "")
    .split(/[\n;|]|(?<!>)&/)
    .map((part) => part.trim().replace(/^(do|until)\b\s*/, ""))
    .filter((part) => !/^(for |done$|$)/.test(part));

t.test("commandsOf: loops, pipes and lists hide no command", async (t) => {
  t.same(commandsOf("for n in 1 2; do a \\\nb 2>&1 & done\nuntil c | d; do e && f; done"), ["a b 2>&1", "c", "d", "e", "f"]);
});

t.test("the launch guide: each operator runs at most 15 commands, and uses no folder of another", async (t) => {
  const parts = blocksOf("exchange/docs/venue/launch.md")
    .filter(({ language }) => language === "sh")
    .flatMap(({ text }) => text.split(/^(?=# )/m))
    .map((part) => ({ who: /^# (.*)/.exec(part)?.[1], commands: commandsOf(part.replace(/^# .*/, "")) }));
  t.same([...new Set(parts.map(({ who }) => who))].sort(), ["Each operator", ...OPERATORS, "The customer"]);
  const commandsBy = (...names) => parts.flatMap(({ who, commands }) => (names.includes(who) ? commands : []));
  for (const [index, operator] of OPERATORS.entries()) {
    const commands = commandsBy(operator, "Each operator");
    t.ok(commands.length <= COMMANDS_MAX, `${operator} has ${commands.length}`);
    t.same([...new Set(commands.join(" ").match(/\bop\d/g))], [`op${index + 1}`]);
  }
  t.notMatch(commandsBy("The customer").join(" "), /\bop[\d$]|shared\//);
});

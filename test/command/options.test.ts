/** Command lines: what is read, what is refused, and what the help shows. */

import process from "node:process";
import t from "tap";
import { helpOf, readOptions, readOptionsAndWords } from "../../command/options.ts";

const TABLE = {
  load: { type: "string", value: "N", about: "transactions per second" },
  only: { type: "string", multiple: true, value: "NAME", about: "may be repeated" },
  "no-bids": { type: "boolean", about: "no bids" },
  json: { type: "boolean" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

t.test("readOptionsAndWords: options in any order, with words between them", async (t) => {
  const read = (...args: readonly string[]) => readOptionsAndWords(args, TABLE);
  t.same(read("--load", "5", "a", "--json", "b"), { values: { load: "5", json: true }, words: ["a", "b"] });
  t.same(read("--only", "a", "--only=b", "c"), { values: { only: ["a", "b"] }, words: ["c"] });
  t.same(read("--load=", "--no-bids", "-h"), { values: { load: "", "no-bids": true, help: true }, words: [] });
  t.same(read("--load=-5", "--", "--json"), { values: { load: "-5" }, words: ["--json"] });
});

t.test("readOptions: mistakes are named, with what may have been meant", async (t) => {
  const cases: readonly (readonly [readonly string[], RegExp])[] = [
    [["--laod", "5"], /unknown option '--laod' \(Did you mean --load\?\); --help lists the options/],
    [["--load"], /'--load <N>' argument missing/],
    [["--load", "--json"], /--load needs a value, not "--json"/],
    [["--json=true"], /unknown option '--json=true'/],
    [["keygne"], /"keygne" is no command or option of this program \(did you mean "keygen"\?\); see --help/],
  ];
  for (const [args, message] of cases)
    t.throws(() => readOptions(args, TABLE, { commands: ["keygen"] }), { code: "usage", message }, args.join(" "));
});

t.test("readOptions: an option that is given twice is used twice, refused for a verdict, or else warned about", async (t) => {
  const table = { ...TABLE, check: { type: "boolean" } } as const;
  const read = (line: string, hasVerdict: boolean) => readOptions(line.split(" "), table, { hasVerdict });
  const written = t.capture(process.stderr, "write");
  t.same(read("--only a --only b --json --json --load 5 --load=5", true), { only: ["a", "b"], json: true, load: "5" });
  t.throws(() => read("--load 5 --load=6", true), { code: "usage", message: /^--load is given twice/ });
  t.throws(() => read("--load 5 --load 6 --check", false), { code: "usage", message: /^--load is given twice/ });
  t.same(read("--load 5 --load 6", false), { load: "6" });
  t.same(written.args(), [["warning: --load is given twice; only the last counts\n"]]);
});

t.test("helpOf: usage, options with what they say, examples", async (t) => {
  const text = helpOf(TABLE, {
    usage: "npm run x -- [options]",
    about: "Does x.",
    examples: ["npm run x -- --load 5"],
    notes: "Exit codes: 0.",
  });
  t.match(text, /^Usage: npm run x -- \[options\]\n\nDoes x\.\n\nOptions:\n {2}--load <N> +transactions per second\n/);
  t.match(text, /Examples:\n {2}npm run x -- --load 5\n\nExit codes: 0\.$/);
  t.notMatch(text, /--json/, "what has no words is not shown");
});

t.test("helpOf: a usage line, an example and a note that are too wide continue on the next line", async (t) => {
  const words = "word ".repeat(25).trim();
  const help = helpOf(TABLE, { usage: words, about: "", examples: [`run ${"--flag value ".repeat(9)}--last`], notes: `  name  ${words}` });
  t.ok(help.split("\n").every((line) => line.length <= 100));
  t.match(help, /^Usage: word.*\n {7}word/);
  t.match(help, /value \\\n {4}--flag value/);
  t.match(help, /\n {2}name {2}word.*\n {8}word/);
});

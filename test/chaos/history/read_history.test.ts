/** `readHistory`, on each form of Jepsen's format, and with `linearizable` on Porcupine's published histories. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import * as fc from "fast-check";
import t from "tap";
import { ednOf, formatHistory } from "../../../chaos/history/edn.ts";
import { EdnReader } from "../../../chaos/history/edn_reader.ts";
import { parseHistory } from "../../../chaos/history/read_history.ts";
import { linearizable, readHistory } from "../../../scripts/entries/testnet.ts";
import { VECTORS_DIRECTORY } from "../../../scripts/vectors/directory.ts";
import { createFolder } from "../../applications/folder.ts";
import { register, texts, withRefusals } from "./published.ts";

const MAPS = [
  "{:process 0, :type :invoke, :f :write, :value 1}",
  "{:process 1, :type :invoke, :f :cas, :value [1 2]}",
  '{:process :nemesis, :type :info, :f :start, :value "Cut off {:n1 #{:n2}}"}',
  "{:process 0, :type :ok, :f :write, :value 1}",
  "{:process 1, :type :info, :f :cas, :value [1 2], :error :timeout}",
  "{:process 2, :type :invoke, :f :read, :value nil}",
  "{:process 2, :type :fail, :f :read, :value nil, :error [:no-leader 3]}",
  "{:process 0, :type :invoke, :f :read}",
];
const LINES = [
  "0\t:invoke\t:write\t1",
  "1\t:invoke\t:cas\t[1 2]",
  ":nemesis\t:info\t:start\tCut off {",
  "0\t:ok\t:write\t1",
  "1  :info  :cas  [1 2]  :timeout",
  "2\t:invoke\t:read\tnil",
  "2\t:fail\t:read\tnil\tno-leader",
  "0\t:invoke\t:read\tnil",
];
const rowsOf = (history) =>
  history.map((each) => [each.client, each.name, each.input, each.outcome, each.output, each.error, each.invoked, each.ended]);

t.test("HC6: maps, a vector of maps, tagged maps, lines and a log give the same calls", async (t) => {
  const forms = [
    MAPS.join("\n"),
    `; a comment\r\n[${MAPS.join("\r\n ").replaceAll(", ", ",\n  ")}]\n`,
    `(${MAPS.map((map) => `#jepsen.history.Op${map}`).join(" #_ ignored ")})`,
    LINES.join("\r\n"),
    [
      "[INFO] Running test",
      ...LINES.map((line) => `INFO [2024-05-01 10:00:01,5] jepsen worker 3 - jepsen.util ${line}`),
      `INFO jepsen.core {:valid? false, :pending [${MAPS[0]}]}`,
    ].join("\n"),
  ];
  for (const form of forms)
    t.strictSame(rowsOf(parseHistory(form)), [
      [0, "write", 1, "ok", 1, undefined, 0, 2],
      [1, "cas", [1, 2], "unknown", undefined, "timeout", 1, 3],
      [2, "read", null, "failed", undefined, "no-leader", 4, 5],
      [0, "read", null, "unknown", undefined, "unfinished", 6, 7],
    ]);
});

t.test("HC6, CF14: what `history` writes is read back, with its clients and times", async (t) => {
  const call = { client: 1, name: "put", input: { at: 5n }, error: undefined, isAfterHeal: false };
  const history = [
    { ...call, outcome: "unknown", output: undefined, error: "deadline", invoked: 0, ended: 1, invokedMs: 0.5, endedMs: 2 },
    { ...call, outcome: "ok", output: new Set(["a"]), invoked: 2, ended: 3, invokedMs: 3, endedMs: 4 },
  ];
  t.strictSame(parseHistory(formatHistory(history, 4)), history);
  const leaf = fc.oneof(
    fc.string({ unit: "binary" }),
    fc.bigInt(),
    fc.integer(),
    fc.boolean(),
    fc.constantFrom(null, 1e21, -0.5, Infinity, NaN),
  );
  const value = fc.oneof(leaf, fc.array(leaf), fc.dictionary(fc.string(), fc.array(leaf), { noNullPrototype: true }));
  const readsBack = (each): boolean => ednOf(new EdnReader(ednOf(each)).read()) === ednOf(each);
  await fc.assert(fc.property(value, readsBack), { seed: 1, numRuns: 500 });
  t.strictSame(new EdnReader('[9007199254740993 1/4 2.5M \\a \\newline {1 :a/b} #inst "2024"]').read(), [
    9_007_199_254_740_993n,
    0.25,
    2.5,
    "a",
    "\n",
    new Map([[1, "a/b"]]),
    "2024",
  ]);
});

t.test("HC6: a history that cannot be read whole is refused, with its line", async (t) => {
  const cases = [
    [`${MAPS[0]}\n{:process 0, :type :ok, :f :write, :val`, /^line 2: a value is missing or cut short/],
    [`[${MAPS[0]}\n${MAPS[3]}`, /cut short/],
    [`[${MAPS[0]}]\n${MAPS[3]}`, /something follows the end/],
    [`${MAPS[0]}\n\n${MAPS[0]}`, /^line 3: process 0 invokes :write before its :write has ended/],
    [MAPS[3], /^line 1: process 0 ends a :write that it has not invoked/],
    [MAPS[0].replace(":invoke", ":call"), /:type must be/],
    [MAPS[0].replace("0", '"a"'), /:process must be/],
    [MAPS[0].replace("1}", "1, :value 2}"), /a key twice/],
    [MAPS[0].replace("1}", "1,5}"), /a key without a value/],
    [MAPS[0].replace("1}", "[1}}"), /closes nothing/],
    [MAPS[0].replace("1}", `${"[".repeat(100_000)}}`), /nested more than/],
    [MAPS[0].replace("1}", "#_".repeat(100_000)), /nested more than/],
    ['{"process": 0, "type": "invoke"}', /as in JSON/],
    ["0 :invoke :write 1 000", /000 follows the value/],
    ["0 :invoke :write 1\n0 :ok :write", /^line 2: a value is missing/],
    ["0,:invoke,:write,1", /expected a process before :invoke/],
    ["", /it has no call/],
  ];
  for (const [text, message] of cases) t.throws(() => parseHistory(text), message);
});

t.test("HC6: a file may be in UTF-16, and a mistake names it", async (t) => {
  const file = join(createFolder(t).path, "history.edn");
  await t.rejects(readHistory(file), /history\.edn does not exist/);
  writeFileSync(file, `\ufeff${MAPS.join("\r\n")}`, "utf16le");
  t.same(linearizable(register)(await readHistory(pathToFileURL(file))), { checked: 1 });
  writeFileSync(file, MAPS[3]);
  await t.rejects(readHistory(file), /history\.edn: line 1: /);
});

const PUBLISHED = join(VECTORS_DIRECTORY, "histories", "porcupine");
const skip = !existsSync(PUBLISHED) && "Porcupine's histories are not beside this checkout";

t.test("HC4: each of Porcupine's 108 histories gets its published verdict with the default budget", { skip }, async (t) => {
  const expected = readFileSync(join(PUBLISHED, "expected.txt"), "utf8").trim().split("\n");
  const found = [];
  for (const [file] of expected.map((line) => line.split(" "))) {
    const history = withRefusals(await readHistory(join(PUBLISHED, file)));
    const { violation, incomplete } = linearizable(file.startsWith("kv/") ? texts : register)(history);
    found.push(`${file} ${incomplete ?? violation === undefined}`);
  }
  t.same([found.length, found], [108, expected]);
});

/** What a run keeps, within which limits, and what is never removed. */

import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { basename, dirname, join } from "node:path";
import process from "node:process";
import t, { type Test } from "tap";
import { type EndedRun, KEPT_LIMITS, keepRun } from "../../chaos/kept/kept_runs.ts";

function prepare(t: Test) {
  const folder = mkdtempSync(join(tmpdir(), "ss-"));
  const { TMPDIR, SEALSTONE_KEPT } = process.env;
  t.teardown(() => {
    for (const [name, value] of Object.entries({ TMPDIR, SEALSTONE_KEPT })) {
      if (value === undefined) delete process.env[name];
      else process.env[name] = value;
    }
    rmSync(folder, { recursive: true, force: true });
  });
  Object.assign(process.env, { TMPDIR: folder, SEALSTONE_KEPT: "" });
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  };
  return { folder, write, root: join(folder, `sealstone-kept-${userInfo().uid}`) };
}

function keep(run: Partial<EndedRun>, limits = {}) {
  const [lines, events] = [[] as string[], [] as { directory: string; leftOut: string[]; bytes: number }[]];
  const failed = {
    name: "halves",
    replayCommand: "chaos",
    isFailed: true,
    keep: false,
    files: () => ({ texts: { a: "x".repeat(1_000) } }),
  };
  keepRun({ ...failed, ...run }, { say: (line) => lines.push(line), event: (event) => events.push(event) }, { ...KEPT_LIMITS, ...limits });
  return { text: lines.join("\n"), ...events[0] };
}

t.test("DB5, DB7: a failed run is kept, and any with --keep; SEALSTONE_KEPT moves them, or switches off the first", async (t) => {
  const { folder, root } = prepare(t);
  t.same(keep({ isFailed: false }), { text: "" });
  t.same(readdirSync(folder), []);
  const { directory = "", text } = keep({});
  t.equal(dirname(directory), root);
  t.match(text, `kept: ${directory}`);
  t.match(JSON.parse(readFileSync(join(directory, "run.json"), "utf8")), { name: "halves", replayCommand: "chaos" });
  process.env.SEALSTONE_KEPT = "off";
  t.same(keep({}), { text: "" });
  t.equal(dirname(keep({ isFailed: false, keep: true }).directory ?? ""), root);
  process.env.SEALSTONE_KEPT = join(folder, "artifacts");
  t.equal(dirname(keep({}).directory ?? ""), join(folder, "artifacts"));
});

t.test("DB6, DB7: logs and keys come first, a store is whole or absent, and only the owner reads them", async (t) => {
  const { folder, write } = prepare(t);
  const sizes = { "keys.json": 100, log: 3_000, "facts/1.1": 3_000, "data/journal": 2_000, "data/blocks": 2_000 };
  for (const [file, bytes] of Object.entries(sizes)) write(`network/v0/${file}`, `${"x".repeat(bytes - 3)}end`);
  const files = () => ({ sources: [{ path: join(folder, "network"), name: "network" }] });
  const filesIn = (directory = "") => Object.keys(sizes).filter((file) => existsSync(join(directory, "network/v0", file)));

  const { directory: whole = "" } = keep({ files });
  t.same(filesIn(whole), Object.keys(sizes));
  const paths = [whole, ...readdirSync(whole, { recursive: true, encoding: "utf8" }).map((file) => join(whole, file))];
  t.same(new Set(paths.map((path) => statSync(path).mode & 0o077)), new Set([0]));

  const tight = keep({ files }, { runBytes: 9_000 });
  t.same(filesIn(tight.directory), ["keys.json", "log", "facts/1.1"]);
  t.match(tight, { leftOut: [/^network\/v0\/data /], text: "left out: network/v0/data" });

  const tiny = keep({ files }, { runBytes: 1_000 });
  t.match(readFileSync(join(tiny.directory ?? "", "network/v0/log"), "utf8"), /^x{1,999}end$/);
  t.match(tiny.leftOut, [/^the first .* of network\/v0\/log$/, /facts/, /data/]);
});

t.test("DB6: beyond the limits the oldest kept runs are removed, and nothing else", async (t) => {
  const { folder, write } = prepare(t);
  process.env.SEALSTONE_KEPT = folder;
  const [oldest, older, foreign] = [1, 2, 3].map((year) => `sealstone-200${year}0101T000000000Z-abcdef`);
  for (const name of [oldest, older, "mine"]) write(`${name}/run.json`, "x".repeat(2_000));
  write(`${foreign}/notes`, "x");
  const first = basename(keep({}, { allBytes: 4_000 }).directory ?? "");
  t.same(readdirSync(folder).sort(), ["mine", older, foreign, first]);
  const second = basename(keep({}, { runs: 1 }).directory ?? "");
  t.same(readdirSync(folder).sort(), ["mine", foreign, second]);
});

t.test("DB5, DB7: a directory that others can enter is refused, and the run only says so", async (t) => {
  const { root } = prepare(t);
  mkdirSync(root);
  chmodSync(root, 0o777);
  t.match(keep({}).text, /could not be kept: .* belongs to you alone/);
  t.same(readdirSync(root), []);
});

/** The prebuild: what names it, that its programs run, and that nothing depends on its being there. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import process from "node:process";
import t from "tap";
import {
  findNodePrebuild,
  findPrebuilt,
  LAUNCHER_PROGRAM,
  NODE_PROGRAM,
  PREBUILDS,
  PREBUILT_FOLDERS,
  PREBUILT_PROGRAMS,
  prebuildDirectory,
  prebuildNameOf,
  runProgram,
} from "../../command/prebuild.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { LISTED_MODULES } from "../../modules/list.ts";
import { isDeferred } from "../../node/modules/entry.ts";
import { makePrebuild, PREBUILDS_MAX, providePrebuild } from "../../scripts/package/prebuild.ts";

const ONLY_WITH_PREBUILDS = { skip: prebuildDirectory() === undefined };

function makeCheckout(root: string): string {
  for (const folder of [...PREBUILT_FOLDERS, "node_modules", "node/rpc", "docs"]) mkdirSync(join(root, folder), { recursive: true });
  for (const file of ["node_modules/.package-lock.json", "package-lock.json", "package.json", "tsconfig.json", "node/rpc/app.ts"])
    writeFileSync(join(root, file), "1");
  utimesSync(join(root, "node/rpc/app.ts"), 1, 1);
  return root;
}

t.test("prebuildNameOf: whatever a prebuild is made of changes its name, and nothing else does", async (t) => {
  const root = makeCheckout(join(t.testdir(), "one"));
  const names = [prebuildNameOf(root)];
  t.match(names[0], /^[0-9a-f]{32}$/);
  writeFileSync(join(root, "node", "README.md"), "words");
  t.equal(prebuildNameOf(root), names[0], "a page");
  const changes: Record<string, () => void> = {
    "a source, at the same length and time": () => {
      writeFileSync(join(root, "node/rpc/app.ts"), "2");
      utimesSync(join(root, "node/rpc/app.ts"), 1, 1);
    },
    "its name": () => renameSync(join(root, "node/rpc/app.ts"), join(root, "node/rpc/core.ts")),
    "a new source": () => writeFileSync(join(root, "types/ids.ts"), ""),
    "other packages": () => writeFileSync(join(root, "node_modules/.package-lock.json"), "2"),
    "packages that another installer brought": () => writeFileSync(join(root, "package-lock.json"), "2"),
    "the compiler's options": () => writeFileSync(join(root, "tsconfig.json"), "2"),
  };
  for (const [what, change] of Object.entries(changes)) {
    change();
    t.notOk(names.includes(prebuildNameOf(root)), what);
    names.push(prebuildNameOf(root));
  }
  t.not(prebuildNameOf(makeCheckout(join(t.testdirName, "two"))), names[0], "another place");
  rmSync(join(root, "simulator"), { recursive: true });
  t.equal(prebuildNameOf(root), undefined, "a checkout that is not whole has none");
});

t.test("findNodePrebuild: a validator takes a whole prebuild, and only while its own sources are unchanged", async (t) => {
  const root = makeCheckout(join(t.testdir(), "one"));
  const prebuilds = join(root, "prebuilds");
  const ofExchange = ["exchange/modules", "exchange/types", "exchange/venue_file"];
  for (const folder of ["scripts/programs", "scripts/package", "modules/rent/sim", "modules/rent/state", ...ofExchange])
    mkdirSync(join(root, folder), { recursive: true });
  t.equal(findNodePrebuild(root, prebuilds), undefined);
  const build = (suffix = ""): string => {
    const place = join(prebuilds, `${prebuildNameOf(root)}${suffix}`);
    mkdirSync(place, { recursive: true });
    return place;
  };
  build("-unfinished");
  t.equal(findNodePrebuild(root, prebuilds), undefined);
  const first = build();
  utimesSync(first, 1, 1);
  for (const file of ["client/rpc.ts", "modules/rent/sim/index.ts", "modules/rent/commands.ts"]) writeFileSync(join(root, file), "2");
  t.equal(findNodePrebuild(root, prebuilds), first);
  for (const file of ["node/rpc/app.ts", "modules/rent/state/index.ts", NODE_PROGRAM, "scripts/package/prebuild.ts", "package.json"]) {
    const newest = build();
    t.equal(findNodePrebuild(root, prebuilds), newest);
    writeFileSync(join(root, file), "2");
    t.equal(findNodePrebuild(root, prebuilds), undefined, file);
  }
});

t.test("runProgram: from the prebuild where it has the program, otherwise from the sources", async (t) => {
  const place = t.testdir({ "scripts_programs_launcher.mjs": 'process.env.RAN_FROM = "prebuild";' });
  const fromSources = async (): Promise<void> => void Object.assign(process.env, { RAN_FROM: "sources" });
  await runProgram("scripts/programs/launcher.ts", fromSources, place);
  t.equal(process.env.RAN_FROM, "prebuild");
  await runProgram("scripts/programs/launcher.ts", fromSources, join(place, "gone"));
  t.equal(process.env.RAN_FROM, "sources");
});

t.test("makePrebuild: all programs are in it and answer as their sources do; the oldest prebuilds go", ONLY_WITH_PREBUILDS, async (t) => {
  // Beside the packages, where a prebuild finds the native ones.
  const prebuilds = join(PROJECT_ROOT, "node_modules", ".cache", `prebuild-test-${process.pid}`);
  t.teardown(() => rmSync(prebuilds, { recursive: true, force: true }));
  for (let age = 1; age <= PREBUILDS_MAX; age++) {
    mkdirSync(join(prebuilds, `old${age}`), { recursive: true });
    utimesSync(join(prebuilds, `old${age}`), 1_000 - age, 1_000 - age);
  }
  const place = join(prebuilds, "new");
  await makePrebuild(place, () => true);
  for (const program of PREBUILT_PROGRAMS) t.ok(findPrebuilt(program, place), program);
  t.equal(readdirSync(prebuilds).length, PREBUILDS_MAX);
  t.notOk(existsSync(join(prebuilds, `old${PREBUILDS_MAX}`)));

  const help = (file: string): string =>
    execFileSync(process.execPath, [file, "--help"], { encoding: "utf8", env: { ...process.env, SEALSTONE_SOURCES: "1" } });
  t.equal(help(findPrebuilt("scripts/programs/validator.ts", place) ?? ""), help(join(PROJECT_ROOT, "scripts/validator.ts")));

  function linkedBy(program: string): readonly string[] {
    const files = new Set([basename(findPrebuilt(program, place) ?? "")]);
    const texts: string[] = [];
    for (const file of files) {
      texts.push(readFileSync(join(place, file), "utf8"));
      for (const [, name = ""] of texts.at(-1).matchAll(/(?:from|import)\s*"\.\/([^"]+)"/g)) files.add(name);
      // Every run imports the list of modules, after it has turned on the compile cache.
      for (const [, name = ""] of texts.at(-1).matchAll(/import\(\s*"\.\/(list-[^"]+)"/g)) files.add(name);
    }
    return texts;
  }
  const code = linkedBy(NODE_PROGRAM).join("");
  const lazyParts = (part: string): number => new Set(code.match(new RegExp(`import\\(\\s*"\\./${part}-[^"]+"`, "g"))).size;
  const withLazyState = new Set(LISTED_MODULES.map(({ api }) => api.name)).difference(new Set(["members", "builders"]));
  t.equal(lazyParts("state"), withLazyState.size, "NM10: each state stays lazy, but for the two that every node has");
  const ofExchange = LISTED_MODULES.filter((entry) => isDeferred(entry) && entry.node !== undefined);
  t.equal(lazyParts("node"), ofExchange.length, "only the exchange's node parts are not linked with the node");
  for (const program of [NODE_PROGRAM, LAUNCHER_PROGRAM, "scripts/programs/testnet.ts"]) {
    const { length } = linkedBy(program);
    t.ok(length <= 16, `${program} links ${length} files`);
  }

  await makePrebuild(join(prebuilds, "overtaken"), () => false);
  t.equal(readdirSync(prebuilds).filter((name) => name.startsWith("overtaken")).length, 0, "a source was saved meanwhile");
});

t.test("providePrebuild: where none can be made, there is none and no error", async (t) => {
  const place = join(t.testdir({ file: "" }), "file", "prebuild");
  await providePrebuild(place);
  t.notOk(existsSync(place));
});

t.test("commandLineOf: validators of a testnet run the prebuild, unless the sources are asked for", ONLY_WITH_PREBUILDS, async (t) => {
  await providePrebuild();
  const fileOf = (checkout?: string) => commandLineOf(OWN_RUNTIME, "scripts/programs/launcher.ts", [], checkout).args.at(-1);
  t.equal(fileOf(), join(prebuildDirectory() ?? "", "scripts_programs_launcher.mjs"));
  t.equal(fileOf("/other"), join("/other", "scripts/programs/launcher.ts"), "another release");
  process.env.SEALSTONE_SOURCES = "1";
  t.teardown(() => void Reflect.deleteProperty(process.env, "SEALSTONE_SOURCES"));
  t.equal(fileOf(), join(PROJECT_ROOT, "scripts/programs/launcher.ts"));
});

t.test("prebuildDirectory: a pinned prebuild counts only if it exists in this checkout", ONLY_WITH_PREBUILDS, async (t) => {
  const current = prebuildDirectory();
  const before = process.env.SEALSTONE_PREBUILD;
  mkdirSync(PREBUILDS, { recursive: true });
  const pinned = mkdtempSync(join(PREBUILDS, "pinned-"));
  t.teardown(() => {
    rmSync(pinned, { recursive: true, force: true });
    if (before === undefined) Reflect.deleteProperty(process.env, "SEALSTONE_PREBUILD");
    else process.env.SEALSTONE_PREBUILD = before;
  });
  const directoryWith = (value: string) => {
    process.env.SEALSTONE_PREBUILD = value;
    return prebuildDirectory();
  };
  t.equal(directoryWith(pinned), pinned);
  t.equal(directoryWith(`${pinned}-missing`), current);
  t.equal(directoryWith(PROJECT_ROOT), current);
});

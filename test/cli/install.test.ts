/** `sealstone install`, with the runtime's real package manager and a registry of stand-ins on loopback. */

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import Module, { createRequire } from "node:module";
import { homedir, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import process from "node:process";
import t from "tap";
import { initNetwork } from "../../cli/network_init.ts";
import { signatureFileText } from "../../cli/upgrade_files.ts";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../command/paths.ts";
import { findPeer, findPeerFolder, homeOf, importUrlOf, missingPeersOf, O1JS, PEERS, peersOf, projectOf } from "../../command/peers.ts";
import { scriptArgs } from "../../command/runtimes.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { blobs } from "../../exchange/modules/blobs/api.ts";
import { validity } from "../../exchange/modules/validity/api.ts";
import { findLibrary } from "../../exchange/modules/validity/node/kimchi/library.ts";
import { readGenesis, writeGenesis } from "../../node/config/genesis_file.ts";
import { INSTALLERS } from "../../scripts/gate/installers.ts";
import { toHex } from "../../types/bytes.ts";
import { planSigningBytes } from "../../types/modules/upgrade_plan.ts";
import { runSealstone } from "../support/run_sealstone.ts";

t.setTimeout(240_000);
const base = mkdtempSync(join(tmpdir(), "sealstone-install-"));
const MARK = join(base, "a script ran");

function write(path: string, content: unknown): string {
  mkdirSync(dirname(join(base, path)), { recursive: true });
  writeFileSync(join(base, path), typeof content === "string" ? content : JSON.stringify(content));
  return join(base, path);
}

/** Responses by path. */
const served = new Map<string, Uint8Array | string>();
const server = createServer((request, response) => {
  const body = served.get(decodeURIComponent(request.url ?? ""));
  response.writeHead(body === undefined ? 404 : 200, { "content-type": "application/json" }).end(body ?? "{}");
});
await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
const { port } = server.address();
const url = `http://127.0.0.1:${port}`;

function publish(name: string, version: string, more = {}): void {
  const manifest = { name, version, main: "index.js", scripts: { postinstall: `touch "${MARK}"` }, ...more };
  write("package/package.json", manifest);
  write("package/index.js", `module.exports = "${name}";`);
  const bytes = execFileSync("tar", ["cz", "-C", base, "package"]);
  const dist = { tarball: `${url}/${name}/-/all.tgz`, integrity: `sha512-${createHash("sha512").update(bytes).digest("base64")}` };
  served.set(`/${name}/-/all.tgz`, bytes);
  served.set(`/${name}`, JSON.stringify({ name, "dist-tags": { latest: version }, versions: { [version]: { ...manifest, dist } } }));
}

const before = { ...process.env };
function useFolder(name: string): string {
  const caches = { npm_config_cache: join(base, name, "npm"), DENO_DIR: join(base, name, "deno") };
  const registry = { npm_config_registry: url, NPM_CONFIG_REGISTRY: url, npm_config_update_notifier: "false", no_proxy: "127.0.0.1" };
  Object.assign(process.env, caches, registry, { SEALSTONE_PEERS: join(base, name, "peers"), DENO_NO_UPDATE_CHECK: "1" });
  return process.env.SEALSTONE_PEERS;
}
t.teardown(() => {
  for (const name of Object.keys(process.env)) if (!(name in before)) delete process.env[name];
  Object.assign(process.env, before);
  server.close().closeAllConnections();
  rmSync(base, { recursive: true, force: true });
});

const install = (...args: string[]) => runSealstone("install", ...args, "--json");
const statesOf = ({ json }) => Object.fromEntries(json.packages.map(({ name, state }) => [name, state]));

t.test("PEERS: have the versions of the manifest and of the gate, and the ids of their modules", async (t) => {
  const read = (path: string) => readFileSync(join(PROJECT_ROOT, path), "utf8");
  const { peerDependencies, devDependencies } = JSON.parse(read("package.json"));
  const { vitepress: _, ...declared } = peerDependencies;
  t.same(PEERS.map(({ name }) => name).sort(), Object.keys(declared).sort());
  for (const { name, version, isExact } of PEERS) {
    if (isExact) t.equal(declared[name], version, name);
    else t.equal(declared[name].replace("^", "").split(".")[0], version.split(".")[0], name);
    t.ok(devDependencies[name] === version || INSTALLERS.some(({ install }) => install.includes(` ${name}@${version}`)), name);
  }
  t.same([peersOf([validity]), peersOf([blobs])[0].name], [[O1JS], "@typeberry/native"]);
});

t.test("projectOf: is the checkout, or the project around an installed package", async (t) => {
  for (const root of ["/srv/a/", "/srv/a/node_modules/sealstone/dist/", "/srv/a/node_modules/.pnpm/s@1/node_modules/sealstone/dist/"])
    t.equal(projectOf(root), "/srv/a");
});

t.test("install: installs a module's peer with its native part, runs no script, and the loaders find it", async (t) => {
  const folder = useFolder("first");
  publish(O1JS.native, O1JS.version);
  publish("o1js", O1JS.version, { optionalDependencies: { [O1JS.native]: O1JS.version } });
  t.match(await install("validity", "--check"), { code: 2, stderr: /with: sealstone install o1js$/m });
  t.notOk(existsSync(folder), "a check writes nothing");
  t.same(statesOf(await install("validity", "margin")), { o1js: "installed" });
  t.notOk(existsSync(MARK));
  t.same(readdirSync(folder).sort(), [".gitignore", "o1js@3.1.0"]);
  t.equal(statSync(homeOf(O1JS)).mode & 0o055, 0o055, "a service's user can read it");
  const library = findLibrary();
  t.same([library.o1js, library.backend].map(createRequire(import.meta.url)), ["o1js", O1JS.native]);
  t.equal((await import(importUrlOf(findPeerFolder("o1js")))).default, "o1js");
  t.same(missingPeersOf([validity]), []);
  t.match(await install("o1js@3.1.0"), { code: 0, stderr: /^$/, json: { packages: [{ state: "present" }] } });

  rmSync(join(homeOf(O1JS), "node_modules", "o1js", "package.json"));
  t.same(statesOf(await install("o1js")), { o1js: "installed" }, "a damaged copy is replaced");
});

t.test("install: a package that the registry lacks, or its native part, is an error and leaves nothing", async (t) => {
  const folder = useFolder("second");
  t.match(await install("pg"), { code: 2, stderr: /pg@8.23.1 was not installed/ });
  publish("o1js", O1JS.version);
  t.match(await install("o1js"), { code: 2, stderr: /gave no @o1js\/native-/ });
  t.same(readdirSync(folder), [".gitignore"]);
  process.env.SEALSTONE_PEERS = join(write("file", ""), "peers");
  t.match(await install("pg"), { code: 2, stderr: /cannot be written.*SEALSTONE_PEERS/ });
});

t.test("findPeer: takes another version only of a peer that is not exact, and install does not count NODE_PATH", async (t) => {
  useFolder("third");
  for (const name of ["pg", "o1js"]) {
    write(`other/node_modules/${name}/package.json`, { name, version: "1.0.0" });
    write(`other/node_modules/${name}/index.js`, "");
  }
  process.env.NODE_PATH = join(base, "other", "node_modules");
  // The runtime remembers the NODE_PATH of its start, which in the gate has the pinned versions.
  Module._initPaths();
  t.match(findPeer("pg"), /other.node_modules.pg.index\.js$/);
  t.equal(findPeerFolder("o1js")?.includes("other") ?? false, false);
  publish("pg", "8.23.1");
  t.same(statesOf(await install("pg")), { pg: "installed" });
  t.match(findPeer("pg"), /pg@8\.23\.1/);
});

t.test("install: reads a genesis, a configuration, a plan, a signature and a node", async (t) => {
  useFolder("fourth");
  const needs = async (...args: string[]) => Object.keys(statesOf(await install("--check", ...args)));
  const planned = ({ id }) => ({ id, version: 1, declaration: "ab".repeat(32), parameters: new Uint8Array(0) });
  const plan = { name: "next", sequence: 0, height: 0, modules: [planned(validity)] };
  const { directory } = await initNetwork(join(base, "net"), { validators: "1", rpcPort: `${port}` });
  const [genesisFile, config] = ["genesis.json", "v0/config.json"].map((name) => join(directory, "127.0.0.1", name));
  t.same(await needs(genesisFile), []);
  const genesis = { ...(await readGenesis(genesisFile)), plan };
  await writeGenesis(genesisFile, genesis);
  t.same(await needs(genesisFile), ["o1js"]);
  t.match(await install("--check", config), { stderr: /only its genesis counts/, json: { packages: [{ name: "o1js" }] } });

  const chainId = chainIdOf(genesis);
  const pending = { id: blobs.id, name: "blobs", version: 1, declarationHash: "ab".repeat(32), parameters: {}, isInstalled: true };
  const lists = { modules: [], configured: [], signers: [], installed: [] };
  const answer = { chainId, height: 1, ...lists, plan: { ...plan, modules: [pending] }, lastPlan: null, nextSequence: 1 };
  served.set("/v1/modules", JSON.stringify(answer));
  t.same(await needs("--node", url), ["@typeberry/native"]);
  t.same(await needs(config), ["o1js", "@typeberry/native"]);

  const draft = JSON.stringify({ modules: [{ name: "blobs", parameters: { a: null } }, { name: "names" }] });
  t.match(await install("--check", write("plan.json", `\uFEFF// draft\r\n${draft}`)), {
    stderr: /"names" is no module/,
    json: { packages: [{ module: "blobs" }] },
  });
  const seed = new Uint8Array(32);
  const signature = { publicKey: toHex(ed25519PublicKeyOf(seed)), signature: signEd25519(seed, planSigningBytes(chainId, plan)) };
  t.same(await needs(write("signature.json", signatureFileText({ chainId, plan }, signature))), ["o1js"]);
});

t.test("install: lists without arguments, and refuses what it does not know before it installs anything", async (t) => {
  const folder = useFolder("fifth");
  t.same(Object.keys(statesOf(await install())).length, PEERS.length);
  const cases = [
    [["pg", "validty"], /"validty" is no file, module or optional package.*"validity"/],
    [["pg@9"], /the packages are .*pg@8\.23\.1/],
    [[write("list.json", [])], /neither a genesis/],
    [[write("text.json", "hello")], /is not JSON/],
    [[write("nameless.json", { modules: [3] })], /modules\[0\] has no name/],
    [["--check"], /needs to know what for/],
  ];
  for (const [args, stderr] of cases) t.match(await install(...args), { code: 1, stderr });
  t.notOk(existsSync(folder));
});

/** `.ci/run` installs the real packages there. */
const REAL = join(homedir(), ".cache", "sealstone-peers");
const absent = PEERS.find(({ name }) => !existsSync(join(REAL, "node_modules", name)));

t.test(
  "the loaders find the real peers in the folder of install, without NODE_PATH",
  { skip: absent && `${absent.name} is not installed` },
  async (t) => {
    const SEALSTONE_PEERS = useFolder("real");
    mkdirSync(SEALSTONE_PEERS, { recursive: true });
    for (const peer of PEERS) symlinkSync(REAL, homeOf(peer));
    const from = (path: string): string => `(await import(${JSON.stringify(join(PROJECT_ROOT, path))}))`;
    const program = `console.log([
    typeof ${from("scripts/entries/ccxt.ts")}.sealstone,
    typeof ${from("scripts/entries/ccxt_required.ts")}.sealstone,
    typeof ${from("exchange/modules/validity/node/kimchi/library.ts")}.requireLibrary().backend,
    typeof (await ${from("exchange/modules/blobs/node/erasure_code.ts")}.loadErasureCode()),
    typeof ${from("exchange/modules/statements/commands/books/libraries.ts")}.loadLibrary("pg").Client,
    typeof (await import(${from("exchange/modules/programs/commands/compiler.ts")}.findCompiler())).main,
  ].join(" "));`;
    const args = scriptArgs(OWN_RUNTIME, write("real/load.mjs", program), []);
    if (OWN_RUNTIME === "deno") args.splice(1, 0, "--config", join(PROJECT_ROOT, "deno.json"));
    const printed = execFileSync(process.execPath, args, {
      cwd: base,
      encoding: "utf8",
      env: { ...before, NODE_PATH: "", SEALSTONE_PEERS },
    });
    t.equal(printed, "function function string object function function\n");
  },
);

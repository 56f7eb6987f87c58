/** What `export` writes: checked by each engine's own checker where this machine has it, and by the validator's own for configurations. */

import { mkdir, mkdtemp, readdir, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { findRuntime, OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../../command/runtimes.ts";
import { validity } from "../../../exchange/modules/validity/api.ts";
import { readGenesis } from "../../../node/config/genesis_file.ts";
import { GATE_ENVIRONMENT } from "../../../scripts/gate/environment.ts";
import { type ProcessResult, runProcess } from "../../../scripts/gate/processes.ts";
import { writeDeployment } from "../../../testnet/export/deployment.ts";
import { targetOf } from "../../../testnet/export/options.ts";
import { KUBERNETES_PROGRAMS, startKubernetesApi } from "./kubernetes_api.ts";
import { findProgram, needs } from "./programs.ts";

t.setTimeout(240_000);

const directory = await mkdtemp(join(tmpdir(), "ss-export-"));
t.teardown(() => rm(directory, { recursive: true, force: true }));

async function script(file: string, ...args: readonly string[]): Promise<ProcessResult> {
  const runtime = findRuntime(OWN_RUNTIME);
  if (runtime === undefined) throw new Error(`${OWN_RUNTIME} runs this test`);
  const plan = { command: runtime.executable, args: scriptArgs(runtime.name, file, args), cwd: PROJECT_ROOT, env: GATE_ENVIRONMENT };
  return runProcess({ ...plan, deadlineMs: 60_000 });
}

async function exported(engine: string, ...options: readonly string[]): Promise<string> {
  const path = join(directory, engine);
  const { exitCode, stderr } = await script("scripts/testnet.ts", "export", engine, path, ...options);
  if (exitCode !== 0) throw new Error(stderr);
  return path;
}

const check = (name: string, args: readonly string[], cwd: string): Promise<ProcessResult> =>
  runProcess({ command: findProgram(name) ?? name, args, cwd, env: {}, deadlineMs: 60_000 });

t.test("TN13: export: the lost+found of a new volume counts as empty", async (t) => {
  const volume = join(directory, "volume");
  await mkdir(join(volume, "lost+found"), { recursive: true });
  t.match(await script("scripts/testnet.ts", "export", "k8s", volume, "--validators", "1"), { exitCode: 0 });
});

t.test("TN13: export systemd: a folder for each machine, units that systemd accepts, keys for their owner alone", async (t) => {
  const path = await exported("systemd", "--hosts", "203.0.113.1,b.example", "--validators", "3", "--source", PROJECT_ROOT);
  t.same(await readdir(path), ["203.0.113.1", "accounts.json", "b.example"]);
  const units = ["sealstone-v0.service", "sealstone-v2.service"];
  t.same(await readdir(join(path, "203.0.113.1")), ["genesis.json", ...units, "v0", "v2"]);
  t.same(await readdir(join(path, "b.example")), ["genesis.json", "sealstone-v1.service", "v1"]);
  t.equal((await stat(join(path, "b.example", "v1", "keys.json"))).mode & 0o777, 0o600);
  t.match(JSON.parse(await readFile(join(path, "203.0.113.1", "v2", "config.json"), "utf8")), {
    listen: ["/ip4/0.0.0.0/tcp/4002", "/ip6/::/tcp/4002"],
    peers: [{ addresses: ["/ip4/203.0.113.1/tcp/4001"] }, { addresses: ["/dns/b.example/tcp/4001"] }],
    rpc: { host: "127.0.0.1", port: 8_081 },
  });
  await t.test("systemd-analyze verify", needs("systemd-analyze"), async (t) => {
    const { exitCode, stdout, stderr } = await check(
      "systemd-analyze",
      ["verify", ...units.map((unit) => `./${unit}`)],
      join(path, "203.0.113.1"),
    );
    t.match({ exitCode, stdout, stderr }, { exitCode: 0, stdout: /^$/, stderr: /^$/ });
  });
});

t.test("export compose: files that Docker Compose accepts, and configurations that a validator accepts", async (t) => {
  const path = await exported("compose", "--hosts", "a.example,b.example");
  await t.test("docker-compose config", needs("docker-compose"), async (t) => {
    const { exitCode, stderr } = await check("docker-compose", ["config", "--quiet"], join(path, "a.example"));
    t.match({ exitCode, stderr }, { exitCode: 0, stderr: /^$/ });
  });
  const own = join(path, "b.example", "v1");
  const args = ["--config", join(own, "config.json"), "--passphrase-file", join(own, "passphrase"), "--check"];
  const { exitCode, stdout, stderr } = await script("scripts/validator.ts", ...args);
  t.equal(exitCode, 0, stderr);
  t.match(stdout, '"validator": 1');
});

/** A network with a reporter and an optional peer. It borrows the genesis of the first export for Compose. */
async function exportedVenue(engine: string, values: object): Promise<string> {
  const genesis = await readGenesis(join(directory, "compose", "a.example", "genesis.json"));
  const modules = [{ id: validity.id, version: 1, declaration: "ab".repeat(32), parameters: new Uint8Array(0) }];
  const accountFiles = ["sources.json", "account.seed"].map((name) => ({ path: `reporter-1/${name}`, text: "{}\n" }));
  const genesisOf = async () => ({ ...genesis, plan: { name: "venue", sequence: 0, height: 0, modules } });
  const programsOf = () => [{ name: "reporter-1", argumentsOf: ({ folder }) => ["feed", "report", `${folder}/sources.json`] }];
  const target = targetOf(engine, join(directory, `venue-${engine}`), values);
  return (await writeDeployment(target, { genesisOf, accountFiles, programsOf })).directory;
}

t.test("TN13: a network with a reporter and an optional peer: systemd and Docker Compose accept its files", async (t) => {
  const hosts = "a.example";
  const systemd = join(await exportedVenue("systemd", { hosts, source: PROJECT_ROOT }), hosts);
  const compose = join(await exportedVenue("compose", { hosts }), hosts);
  for (const folder of [systemd, compose]) t.equal((await stat(join(folder, "reporter-1", "account.seed"))).mode & 0o777, 0o600);
  t.same(await readdir(join(await exportedVenue("plain", { hosts }), hosts)), ["genesis.json", "v0"]);
  await t.test("systemd-analyze verify", needs("systemd-analyze"), async (t) => {
    const result = await check("systemd-analyze", ["verify", "./sealstone-v0.service", "./sealstone-reporter-1.service"], systemd);
    t.match(result, { exitCode: 0, stdout: /^$/, stderr: /^$/ });
  });
  await t.test("docker-compose config", needs("docker-compose"), async (t) => {
    t.match(await check("docker-compose", ["config"], compose), {
      exitCode: 0,
      stdout: /reporter-1:.*image: sealstone:o1js/s,
      stderr: /^$/,
    });
  });
});

/** It takes its time to start, and checks the same files on both runtimes. */
const onceIfThere = OWN_RUNTIME === "node" ? needs(...KUBERNETES_PROGRAMS) : { skip: "judged on Node" };

t.test("export k8s: objects that Kubernetes accepts", onceIfThere, async (t) => {
  const path = await exported("k8s");
  const api = await startKubernetesApi(await mkdtemp(join(directory, "api-")));
  t.teardown(() => api.stop());
  const files = ["network", "v0", "v3"].flatMap((name) => ["-f", join(path, `${name}.yaml`)]);
  files.push("-f", join(await exportedVenue("k8s", {}), "reporter-1.yaml"));
  const { exitCode, stdout, stderr } = await api.kubectl("apply", "--dry-run=server", "--validate=strict", ...files);
  t.match({ exitCode, stderr }, { exitCode: 0, stderr: /^$/ });
  t.equal(stdout.trim().split("\n").length, 13);
});

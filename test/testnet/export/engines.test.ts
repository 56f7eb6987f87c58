/** What the files of each engine mean for a validator, beyond the syntax that the engines' own checkers see. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync } from "node:fs";
import { delimiter, join } from "node:path";
import process from "node:process";
import t from "tap";
import { parse, parseAllDocuments } from "yaml";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { isOwnNode } from "../../../command/sdk/first_checkpoint.ts";
import { configSchema } from "../../../node/config/config.ts";
import { blocksOf } from "../../../scripts/docs/blocks.ts";
import { composeFiles } from "../../../testnet/export/compose.ts";
import { kubernetesFiles } from "../../../testnet/export/kubernetes.ts";
import type { Engine, NetworkParts } from "../../../testnet/export/parts.ts";
import { placeValidators } from "../../../testnet/export/placement.ts";
import { placePrograms } from "../../../testnet/export/programs.ts";
import { systemdFiles } from "../../../testnet/export/systemd.ts";

const PARTS: NetworkParts = {
  validators: placeValidators(["a", "b"], 2),
  geneses: ["{}"],
  keys: ["", ""],
  passphrases: ["", ""],
  source: "/opt/sealstone",
  usesIpv6: false,
};

const fileOf = (engine: Engine, path: string, change: Partial<NetworkParts> = {}): string =>
  engine({ ...PARTS, ...change }).find((file) => file.path === path)?.text ?? "";

function kubernetesObjects(change: Partial<NetworkParts> = {}, file = "v0.yaml") {
  const [settings, , service, set] = parseAllDocuments(fileOf(kubernetesFiles, file, change)).map((document) => document.toJS());
  return { config: configSchema.parse(JSON.parse(settings.data["config.json"])), service: service.spec, set: set.spec };
}

t.test("kubernetesFiles: pruning begins while a quarter of the volume is free", async (t) => {
  const { config, set } = kubernetesObjects({}, "v1.yaml");
  const volumeGib = Number(/^(\d+)Gi$/.exec(set.volumeClaimTemplates[0].spec.resources.requests.storage)?.[1]);
  const share = (Number(config.history) * 1e9) / (volumeGib * 2 ** 30);
  t.ok(share > 0.5 && share < 0.75, `history takes ${share} of it`);
});

t.test("Z12: composeFiles, a node answers only to the name of its service, since its port is published on loopback", async (t) => {
  t.match(parse(fileOf(composeFiles, "a/compose.yaml")).services.v0.environment, { SEALSTONE_HOST_NAMES: "v0" });
});

t.test("kubernetesFiles: a validator requests the memory that the manual allows, which is above its measured peak", async (t) => {
  const { text } = blocksOf("docs/reference/resources.md").find(({ markers }) => markers["tested-by"]?.endsWith("engines.test.ts"));
  const figuresMib = text.match(/^(Node|Deno) .*/gm).flatMap((row) => row.match(/\d+/g).map(Number));
  const [container] = kubernetesObjects().set.template.spec.containers;
  t.same([container.resources.requests.memory, Math.max(...figuresMib)], [`${figuresMib.at(-1) / 1_024}Gi`, figuresMib.at(-1)]);
});

t.test("Z20: kubernetesFiles: /voting decides readiness, and a pod that is not ready is found, replaced and never restarted", async (t) => {
  const { service, set } = kubernetesObjects();
  const [container] = set.template.spec.containers;
  t.same(container.readinessProbe.httpGet, { path: "/voting", port: "rpc" });
  t.match(service, { clusterIP: "None", publishNotReadyAddresses: true });
  t.equal(set.podManagementPolicy, "Parallel");
  t.same(
    Object.keys(container).filter((key) => key.endsWith("Probe")),
    ["readinessProbe"],
  );
});

t.test("Z20: systemd and Compose: a restart asks /restartable before and /voting after, and so does the health check", async (t) => {
  const compose = fileOf(composeFiles, "a/compose.yaml");
  for (const text of [compose, fileOf(systemdFiles, "a/sealstone-v0.service")])
    t.match(text, /^# +curl -fsS 127.0.0.1:8080\/restartable && .*v0.* &&\n# +curl -fsS .* 127.0.0.1:8080\/voting$/m);
  t.match(parse(compose).services.v0.healthcheck.test.at(-1), "8080/voting");
});

t.test("all engines: the RPC is not published beyond the host or cluster", async (t) => {
  t.equal(JSON.parse(fileOf(systemdFiles, "a/v0/config.json")).rpc.host, "127.0.0.1");
  const { ports, network_mode } = parse(fileOf(composeFiles, "a/compose.yaml")).services.v0;
  t.same([ports, network_mode], [["4001:4001", "127.0.0.1:8080:8080"], undefined]);
  t.notMatch(
    kubernetesFiles(PARTS)
      .map(({ text }) => text)
      .join(),
    /LoadBalancer|NodePort|Ingress|hostPort|hostNetwork|externalIPs/,
  );
});

t.test("all engines: nothing restarts a validator after exit code 129", async (t) => {
  t.match(fileOf(systemdFiles, "a/sealstone-v0.service"), /^RestartPreventExitStatus=1 129$/m);
  // Stand-ins: `node` exits with the code that it is given, and `sleep` shows that the container waits.
  const tools = t.testdir({ node: '#!/bin/sh\nexit "$3"\n', sleep: "#!/bin/sh\necho waiting\n" });
  for (const name of ["node", "sleep"]) chmodSync(join(tools, name), 0o755);
  const env = { PATH: `${tools}${delimiter}${process.env.PATH}` };
  for (const [code, waits] of [
    [2, false],
    [129, true],
  ]) {
    const container = spawn("sh", [join(PROJECT_ROOT, "testnet/export/container.sh"), `${code}`], { env });
    let hasWaited = false;
    container.stdout.on("data", () => {
      hasWaited = true;
      container.kill("SIGTERM");
    });
    const [exitCode] = await once(container, "close");
    t.same([exitCode, hasWaited], [code, waits]);
  }
});

t.test("all engines: validators listen on IPv6 too, and containers get it on request", async (t) => {
  for (const usesIpv6 of [false, true]) {
    const listen = ["/ip4/0.0.0.0/tcp/4001", "/ip6/::/tcp/4001"];
    for (const engine of [systemdFiles, composeFiles])
      t.same(configSchema.parse(JSON.parse(fileOf(engine, "a/v0/config.json", { usesIpv6 }))).listen, listen);
    const { config } = kubernetesObjects({ usesIpv6 });
    t.same([config.listen, config.rpc.host], [listen, usesIpv6 ? "::" : "0.0.0.0"]);
    t.same(parse(fileOf(composeFiles, "a/compose.yaml", { usesIpv6 })).networks, usesIpv6 ? { default: { enable_ipv6: true } } : undefined);
  }
});

t.test("systemdFiles: a source that the sandbox would hide is mounted back", async (t) => {
  const sandboxOf = (source: string) => fileOf(systemdFiles, "a/sealstone-v0.service", { source }).match(/^(ProtectHome|Bind\w+)=.*/gm);
  for (const source of ["/home/op/sealstone", "/root/sealstone", "/run/user/1000/s", "/tmp/s", "/var/tmp/s", "//home/op"])
    t.same(sandboxOf(source), ["ProtectHome=tmpfs", `BindReadOnlyPaths="${source}"`]);
  for (const source of ["/opt/sealstone", "/homestead"]) t.same(sandboxOf(source), ["ProtectHome=yes"]);
});

t.test("SP11: validators share signature checks only if the export asks for it", async (t) => {
  t.equal(kubernetesObjects().config.signatures, "all");
  t.equal(kubernetesObjects({ signatures: "shared" }).config.signatures, "shared");
});

const REPORTER_FILES = [1, 2, 3].flatMap((number) => [
  { path: `reporter-${number}/sources.json`, text: `sources of ${number}` },
  { path: `reporter-${number}/account.seed`, text: `seed of ${number}` },
]);
const others = ["issuer.seed", "reporter-4/account.seed", "keys/reporter-5/sources.json"].map((path) => ({ path, text: "" }));
const argumentsOf = ({ folder, url }) => [
  "feed",
  "report",
  `${folder}/sources.json`,
  "--seed-file",
  `${folder}/account.seed`,
  "--node",
  url,
];
const reporters = [1, 2, 3].map((number) => ({ name: `reporter-${number}`, argumentsOf }));
const programs = placePrograms(reporters, { files: [...REPORTER_FILES, ...others], validators: PARTS.validators });

t.test("TN13: reporters go to the validators in turn, and each one's secrets are in its own secret files alone", async (t) => {
  t.same(
    programs.map(({ name, node }) => `${name} ${node.host}`),
    ["reporter-1 a", "reporter-2 b", "reporter-3 a"],
  );
  const inFolder = ["b/reporter-2/sources.json", "b/reporter-2/account.seed"];
  for (const [engine, paths] of [
    [systemdFiles, inFolder],
    [composeFiles, inFolder],
    [kubernetesFiles, ["reporter-2.yaml"]],
  ]) {
    const holding = engine({ ...PARTS, programs }).filter(({ text }) => /(seed|sources) of 2/.test(text));
    t.same(
      holding.map(({ path, isSecret }) => [path, isSecret]),
      paths.map((path) => [path, true]),
    );
  }
});

t.test("all engines: a reporter finds its files where they are mounted, and asks its validator", async (t) => {
  const argumentsIn = (folder: string, url: string) =>
    `feed report ${folder}/sources.json --seed-file ${folder}/account.seed --node ${url}`;
  const unit = fileOf(systemdFiles, "b/sealstone-reporter-2.service", { programs });
  t.match(unit, `sealstone.ts ${argumentsIn("/run/credentials/sealstone-reporter-2.service", "http://127.0.0.1:8080")}\n`);
  for (const file of ["sources.json", "account.seed"]) t.match(unit, `\nLoadCredential=${file}:/etc/sealstone/reporter-2/${file}\n`);

  const { services } = parse(fileOf(composeFiles, "b/compose.yaml", { programs }));
  t.same(Object.keys(services), ["v1", "reporter-2"]);
  for (const { logging } of Object.values(services))
    t.same(logging, { driver: "local", options: { "max-size": "20m", "max-file": "5" } }, "Docker rotates the log");
  t.equal(services["reporter-2"].command.join(" "), argumentsIn("/etc/sealstone/reporter-2", "http://v1:8080"));
  t.equal(services["reporter-2"].volumes[0], "./reporter-2:/etc/sealstone/reporter-2:ro");

  const [secret, { spec }] = parseAllDocuments(fileOf(kubernetesFiles, "reporter-2.yaml", { programs })).map((each) => each.toJS());
  const { containers, volumes } = spec.template.spec;
  t.same(secret.stringData, { "sources.json": "sources of 2", "account.seed": "seed of 2" });
  // Its host is the address for peers, which need not serve the RPC.
  const service = parseAllDocuments(fileOf(kubernetesFiles, "v1.yaml")).find((each) => each.get("kind") === "Service");
  t.equal(
    containers[0].args.join(" "),
    argumentsIn(containers[0].volumeMounts[0].mountPath, `http://${service.toJS().metadata.name}:8080`),
  );
  t.equal(volumes[0].secret.secretName, secret.metadata.name);
});

t.test("CL41: a program's checkpoint outlives its container, and its node counts as its own", async (t) => {
  const given = { programs: programs.map((program) => ({ ...program, metricsPort: 9_481 })) };
  const { services, volumes } = parse(fileOf(composeFiles, "b/compose.yaml", given));
  const { environment, volumes: mounts, command } = services["reporter-2"];
  t.same([mounts[1], Object.keys(volumes)], [`reporter-2:${environment.XDG_STATE_HOME}`, ["v1", "reporter-2"]]);

  const [, { spec }, claim] = parseAllDocuments(fileOf(kubernetesFiles, "reporter-2.yaml", given)).map((each) => each.toJS());
  const [{ env, volumeMounts, args }] = spec.template.spec.containers;
  const mount = volumeMounts.find(({ mountPath }) => mountPath === env.find(({ name }) => name === "XDG_STATE_HOME").value);
  const volume = spec.template.spec.volumes.find(({ name }) => name === mount.name);
  t.same([claim.kind, claim.metadata.name], ["PersistentVolumeClaim", volume.persistentVolumeClaim.claimName]);
  for (const words of [command, args]) t.ok(isOwnNode({ node: words.at(-1) }), words.at(-1));
});

t.test("all engines: provide the optional peers of the chain, and mention none without", async (t) => {
  const peers = ["o1js", "@typeberry/native"];
  const image = "sealstone:o1js_typeberry-native";
  const unitOf = (change: Partial<NetworkParts>) => fileOf(systemdFiles, "a/sealstone-v0.service", change);
  t.match(unitOf({ peers }), /^ExecStartPre=-\+\S+ \/opt\/sealstone\/scripts\/sealstone.ts install o1js @typeberry\/native$/m);
  t.notMatch(unitOf({ peers, source: "/home/op/sealstone" }), /ExecStartPre/, "root runs no user's code");
  const compose = fileOf(composeFiles, "a/compose.yaml", { peers, programs });
  t.same(new Set(Object.values(parse(compose).services).map((service) => service.image)), new Set([image]));
  t.equal(kubernetesObjects({ peers }).set.template.spec.containers[0].image, image);
  for (const text of [compose, fileOf(kubernetesFiles, "network.yaml", { peers })])
    t.match(text.split("\n")[0], `docker build -t ${image} --build-arg PEERS='o1js @typeberry/native' `);
  for (const engine of [systemdFiles, composeFiles, kubernetesFiles])
    t.notMatch(JSON.stringify(engine(PARTS)), /sealstone.ts install|PEERS|image: sealstone:/);
});

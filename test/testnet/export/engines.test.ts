/** What the files of each engine mean for a validator, beyond the syntax that the engines' own checkers see. */

import t from "tap";
import { parse, parseAllDocuments } from "yaml";
import { configSchema } from "../../../node/config/config.ts";
import { composeFiles } from "../../../testnet/export/compose.ts";
import { kubernetesFiles } from "../../../testnet/export/kubernetes.ts";
import type { Engine, NetworkParts } from "../../../testnet/export/parts.ts";
import { placeValidators } from "../../../testnet/export/placement.ts";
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

function kubernetesObjects(change: Partial<NetworkParts> = {}) {
  const [settings, , service, set] = parseAllDocuments(fileOf(kubernetesFiles, "v0.yaml", change)).map((document) => document.toJS());
  return { config: configSchema.parse(JSON.parse(settings.data["config.json"])), service: service.spec, set: set.spec };
}

t.test("kubernetesFiles: pruning begins while a quarter of the volume is free", async (t) => {
  const { config, set } = kubernetesObjects();
  const volumeGib = Number(/^(\d+)Gi$/.exec(set.volumeClaimTemplates[0].spec.resources.requests.storage)?.[1]);
  const share = (Number(config.history) * 1e9) / (volumeGib * 2 ** 30);
  t.ok(share > 0.5 && share < 0.75, `history takes ${share} of it`);
});

t.test("kubernetesFiles: /ready decides readiness, and a pod that is not ready is found, replaced and never restarted", async (t) => {
  const { service, set } = kubernetesObjects();
  const [container] = set.template.spec.containers;
  t.same(container.readinessProbe.httpGet, { path: "/ready", port: "rpc" });
  t.match(service, { clusterIP: "None", publishNotReadyAddresses: true });
  t.equal(set.podManagementPolicy, "Parallel");
  t.same(
    Object.keys(container).filter((key) => key.endsWith("Probe")),
    ["readinessProbe"],
  );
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

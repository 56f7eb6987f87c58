/** What the exports write for closed validators. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { parse, parseAllDocuments } from "yaml";
import { configSchema } from "../../../node/config/config.ts";
import { inDirectory } from "../../../scripts/bench/harness.ts";
import { exportTestnet } from "../../../testnet/export/command.ts";
import { parseExportOptions } from "../../../testnet/export/options.ts";

/** The texts of all files, by path. */
const exported = (engine: string, ...args: readonly string[]): Promise<Readonly<Record<string, string>>> =>
  inDirectory(async (directory) => {
    const { files } = await exportTestnet(parseExportOptions([engine, directory, "--closed", ...args]).options, []);
    return Object.fromEntries(files.map((path) => [path, readFileSync(join(directory, path), "utf8")]));
  });

const configOf = (text: string) => configSchema.parse(JSON.parse(text));

t.test("TN45: systemd filters a validator's packets, and a full node's host learns no validator's address", async (t) => {
  const files = await exported("systemd", "--hosts", "10.0.0.1,10.0.0.2", "--full-hosts", "203.0.113.1");
  const ownNodes = ["/ip4/203.0.113.1/tcp/4003", "/ip4/203.0.113.1/tcp/4002"];
  const { closed, announce, peers } = configOf(files["10.0.0.2/v1/config.json"]);
  t.same([closed, announce, peers], [{ ownNodes }, [], [{ validator: 0, addresses: ["/ip4/10.0.0.1/tcp/4001"] }]]);
  t.match(configOf(files["203.0.113.1/f0/config.json"]), { observer: true, closed: undefined, peers: [{ addresses: [ownNodes[0]] }] });
  t.match(files["10.0.0.1/sealstone-v0.service"], "\nIPAddressDeny=any\nIPAddressAllow=localhost 10.0.0.1 10.0.0.2 203.0.113.1\n");
  const outside = Object.entries(files).filter(([path]) => path.startsWith("203."));
  t.equal(outside.length, 9, "the genesis, and four files of each full node");
  t.notMatch(outside.join(), /10\.0\.0\.|IPAddress/);
  t.equal(JSON.parse(files["203.0.113.1/genesis.json"]).validators.length, 2);
  t.notMatch(
    (await exported("systemd", "--hosts", "a.example", "--full-hosts", "a.example"))["a.example/sealstone-v0.service"],
    /^IPAddress/m,
    "no names there",
  );
});

t.test("TN45: Compose publishes a validator's peer port only for other hosts", async (t) => {
  const portsOf = (text: string) => Object.values(parse(text).services).map(({ ports }) => ports.slice(0, -1));
  const one = await exported("compose", "--hosts", "a.example", "--full-hosts", "a.example", "--validators", "2");
  t.same(portsOf(one["a.example/compose.yaml"]), [[], [], ["4003:4003"], ["4004:4004"]]);
  const { peers, closed } = configOf(one["a.example/v0/config.json"]);
  t.same([peers[0]?.addresses, closed?.ownNodes], [["/dns/v1/tcp/4002"], ["/dns/f0/tcp/4003", "/dns/f1/tcp/4004"]]);
  const two = await exported("compose", "--hosts", "10.0.0.1,203.0.113.2", "--full-hosts", "10.0.0.1,203.0.113.2");
  t.same(portsOf(two["10.0.0.1/compose.yaml"]), [["10.0.0.1:4001:4001"], ["4002:4002"]]);
  t.same(portsOf(two["203.0.113.2/compose.yaml"]), [["4001:4001"], ["4002:4002"]]);
});

t.test("TN45: the network policy selects the validators alone, and one service selects the full nodes", async (t) => {
  const files = await exported("k8s", "--validators", "1");
  const objectOf = (path: string, kind: string) =>
    parseAllDocuments(files[path])
      .map((each) => each.toJS())
      .find((each) => each.kind === kind);
  const [validator, fullNode] = ["v0.yaml", "f0.yaml"].map((path) => objectOf(path, "StatefulSet").spec.template.metadata.labels);
  const selects = (wanted: object) =>
    [validator, fullNode].map((labels) => Object.entries(wanted).every(([key, value]) => labels[key] === value));
  const { podSelector, ingress } = objectOf("network.yaml", "NetworkPolicy").spec;
  t.same(selects(podSelector.matchLabels), [true, false]);
  t.same([ingress[0].ports[0].port, selects(ingress[0].from[0].podSelector.matchLabels)], [4_001, [true, false]]);
  t.same(selects(objectOf("network.yaml", "Service").spec.selector), [false, true]);
  t.same(configOf(objectOf("v0.yaml", "ConfigMap").data["config.json"]).closed, { ownNodes: ["/dns/sealstone-f0/tcp/4001"] });
});

t.test("TN45: mistakes in the layout are refused", async (t) => {
  const cases = [
    ["compose x --hosts a --full-hosts b", /--full-hosts needs --closed/],
    ["compose x --closed --hosts a --full-hosts b,c", /2 hosts for 1 full nodes/],
    ["compose x --closed --hosts a --full-hosts b:1", /--full-hosts: "b:1" is neither/],
    ["k8s x --closed --full-hosts b", /--full-hosts does not go with k8s/],
    ["compose x --closed --hosts a", /--closed needs --full-hosts/],
    ["systemd x --closed --hosts 127.0.0.1,10.0.0.1", /--closed needs --full-hosts/],
    ["compose x --closed --hosts 127.0.0.1 --port 8079", /at least 2 apart/],
  ] as const;
  for (const [line, message] of cases) t.throws(() => parseExportOptions(line.split(" ")), message);
});

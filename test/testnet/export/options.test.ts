/** The command line of `export`, and which validator goes where. */

import t from "tap";
import { parseExportOptions } from "../../../testnet/export/options.ts";
import { addressOf, placeValidators } from "../../../testnet/export/placement.ts";

t.test("parseExportOptions: one validator for each machine, four for Kubernetes", async (t) => {
  t.match(parseExportOptions(["compose", "x", "--hosts", "a,b,c"]), {
    options: { engine: "compose", hosts: ["a", "b", "c"], validators: 3 },
  });
  t.match(parseExportOptions(["k8s", "x"]), { options: { hosts: { length: 0 }, validators: 4, application: "ledger" } });
  t.same(parseExportOptions(["--help"]), { type: "help" });
});

t.test("parseExportOptions: mistakes, each with what is allowed", async (t) => {
  const refused: readonly (readonly [readonly string[], RegExp])[] = [
    [[], /takes an engine and a new directory/],
    [["swarm", "x"], /must be one of compose, k8s, systemd/],
    [["compose", "x"], /--hosts is needed for compose/],
    [["compose", "x", "--hosts", "a,b_c"], /"b_c" is neither a name nor an address/],
    [["compose", "x", "--hosts", "a,a"], /names a twice/],
    [["k8s", "x", "--hosts", "a"], /does not go with k8s/],
    [["compose", "x", "--hosts", "a", "--source", "/opt"], /--source goes with systemd/],
    [["systemd", "x", "--hosts", "a", "--source", "opt"], /whole path without spaces/],
    [["systemd", "x", "--hosts", "a", "--source", "/opt/100%"], /systemd gives %, quotes and backslashes a meaning/],
  ];
  for (const [args, message] of refused) t.throws(() => parseExportOptions(args), { code: "usage", message });
});

t.test("parseExportOptions: IPv6 is used when a host has such an address, or on request", async (t) => {
  t.match(parseExportOptions(["systemd", "x", "--hosts", "a,203.0.113.1"]), { options: { usesIpv6: false } });
  t.match(parseExportOptions(["systemd", "x", "--hosts", "a,2001:db8::1"]), { options: { usesIpv6: true } });
  t.match(parseExportOptions(["k8s", "x", "--ipv6"]), { options: { usesIpv6: true } });
});

t.test("placeValidators: dealt out in turn, with ports of their own on a shared machine", async (t) => {
  t.match(placeValidators(["a", "2001:db8::1"], 3), [
    { host: "a", port: 4_001, rpcPort: 8_080 },
    { host: "2001:db8::1", port: 4_001 },
    { host: "a", port: 4_002, rpcPort: 8_081 },
  ]);
  t.equal(addressOf({ host: "2001:db8::1", port: 1 }), "/ip6/2001:db8::1/tcp/1");
  t.equal(addressOf({ host: "203.0.113.9", port: 2 }), "/ip4/203.0.113.9/tcp/2");
});

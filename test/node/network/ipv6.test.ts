/** Networks as `network init` writes them for IPv6 hosts. Only the ports and the host are replaced. The gate runs this on both runtimes. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { initNetwork } from "../../../cli/network_init.ts";
import { folderOf } from "../../../testnet/export/placement.ts";
import { chooseFreePorts } from "../../../testnet/network/ports.ts";
import { WITH_IPV6 } from "../../support/ipv6.ts";
import { jsonOf, startLocal, until } from "../../support/local_nodes.ts";

t.setTimeout(240_000);

const base = t.testdir();

for (const host of ["::1", "2001:db8::1"]) {
  t.test(`LI2: network init --hosts ${host}: two validators that have only IPv6 addresses finalize blocks`, WITH_IPV6, async (t) => {
    const { directory } = await initNetwork(join(base, folderOf(host)), { hosts: host, validators: "2" });
    const [first, second] = await chooseFreePorts(2);
    const nodes = [];
    for (const name of ["v0", "v1"]) {
      const fileOf = (file: string): string => join(directory, folderOf(host), name, file);
      const written = readFileSync(fileOf("config.json"), "utf8");
      const moved = written.replaceAll(host, "::1").replace(/tcp\/400([12])/g, (_, nth) => `tcp/${nth === "1" ? first : second}`);
      writeFileSync(fileOf("config.json"), moved.replace(/"port": 808\d/, '"port": 0'));
      nodes.push(await startLocal(t, fileOf("config.json"), { passphrase: readFileSync(fileOf("passphrase"), "utf8").trim() }));
    }
    for (const node of nodes) await until("a final block", async () => (await jsonOf<{ height: number }>(node, "status")).height > 0);
    t.match(nodes[0].addresses, [`/ip6/::1/tcp/${first}/`]);
  });
}

/** A validator with a signer loses its node's data, while the chain needs it. On real processes. */

import { rmSync } from "node:fs";
import t from "tap";
import { editJson, SignedNetwork, TEST_MS } from "./signed_network.ts";

t.setTimeout(TEST_MS);

t.test("RS10, E30: an emptied node loads a snapshot and signs, with no step of the operator", { timeout: TEST_MS }, async (t) => {
  const net = new SignedNetwork(t);
  const start = (node: string) =>
    net.run(node, "test/support/short_chain_validator.ts", [net.configOf(node), net.path(node, "passphrase")]);
  await net.init(2);
  // An archive, which v0 would be, fetches blocks however far behind it is.
  editJson(net.configOf("v0"), { history: 10 });
  await Promise.all([net.startSigner("--accept-missing-counter"), start("v0"), start("v1")]);
  await net.statusWhen("v1", "there are snapshots", ({ finalHeight }) => finalHeight > 56);
  await net.stop("v0");
  rmSync(net.path("v0", "data"), { recursive: true });
  await start("v0");
  await net.goesOn("v0", "after state sync");
  t.match(net.logOf("v0"), /loading a snapshot from peers/);
});

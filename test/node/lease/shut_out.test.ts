/** The manual's steps for shutting a node out, on real processes. The test plays that node, with its key file, against its own signer. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { readConfig } from "../../../node/config/config.ts";
import { signerAccessOf } from "../../../node/config/identity.ts";
import { readNodeKeyFile } from "../../../node/signer/node_keys.ts";
import { vote } from "../../engine/signer/fixture.ts";
import { connect, until } from "../signer/support.ts";
import { editJson, readJson, SignedNetwork, TEST_MS } from "./signed_network.ts";

t.setTimeout(TEST_MS);

t.test("RS16, RS18, FF18: after invented votes and a false stop, a new node ends the halt", { timeout: TEST_MS }, async (t) => {
  const net = new SignedNetwork(t);
  await net.init(2);
  await Promise.all([net.startSigner("--accept-missing-counter"), net.start("v1")]);
  const { chainId } = await net.statusWhen("v1", "it responds", () => true);

  const config = await readConfig(net.configOf("v0"));
  const keys = await readNodeKeyFile(config.keyFile, readFileSync(net.path("v0", "passphrase"), "utf8").trim());
  const { client, becomes } = connect(t, signerAccessOf(config, { chainId, keys }));
  await becomes("holder");
  t.match(await client.sign(vote("commit", 1)), { refusal: "beyondWindow" });
  await becomes("holder");
  for (const request of [vote("vote", 1), vote("fastVote", 2), vote("timeout", 4)]) t.match(await client.sign(request), { ok: true });
  client.stop({ kind: "vote", view: 1 });
  await until(() => net.logOf("signer").includes("signs no votes"));

  await net.stop("signer");
  await net.addStandby();
  const file = join(net.signer, "signer.json");
  editJson(file, { nodes: readJson(file).nodes.slice(1) });
  await net.command("signer", "resume", net.signer, "--false-stop");
  await Promise.all([net.startSigner(), net.start("standby")]);
  await net.goesOn("standby", "with the new node");
  t.equal(client.state.type, "unreachable", "the old node is still dialing");
});

/** The manual's steps for a successor chain, where the survivor has a signer and its store is the source. On real processes. */

import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { editJson, readJson, SignedNetwork, TEST_MS } from "./signed_network.ts";

t.setTimeout(TEST_MS);

t.test("E16, RS5: a validator keeps its keys on a successor chain, in a new signer's folder", { timeout: TEST_MS }, async (t) => {
  const net = new SignedNetwork(t);
  await net.init(2);
  await Promise.all([net.startSigner("--accept-missing-counter"), net.start("v0", "v1")]);
  await net.goesOn("v0", "on the first chain");
  await net.stop("v0", "v1", "signer");

  const genesis = net.path("genesis-2.json");
  const publicFiles = readJson(net.path("genesis.json")).validators.map((validator, index) => {
    writeFileSync(net.path(`${index}.json`), JSON.stringify(validator));
    return net.path(`${index}.json`);
  });
  const { chainId } = await net.command("genesis", "--from-store", net.configOf("v0"), "--name", "two", "--out", genesis, ...publicFiles);
  const folder = net.path("signer-2");
  mkdirSync(folder, { mode: 0o700 });
  renameSync(join(net.signer, "validator.key"), join(folder, "validator.key"));
  net.signer = folder;
  const place = ["--listen", net.signerAddress, "--counter-file", net.path("counter-2")];
  await net.command("signer", "init", folder, "--genesis", genesis, ...place, "--never-signed", ...net.passphraseOf("v0"));
  const keyFile = net.path("node-2.key");
  const { signer } = await net.command("signer", "add-node", folder, "--name", "primary", "--out", keyFile, ...net.passphraseOf("v0"));
  editJson(net.configOf("v0"), { keyFile, signer });
  for (const node of ["v0", "v1"]) editJson(net.configOf(node), { genesis, dataDirectory: "data-2" });

  await Promise.all([net.startSigner(), net.start("v0", "v1")]);
  await net.goesOn("v0", "on the successor");
  t.equal((await net.statusWhen("v0", "it responds", () => true)).chainId, chainId);
});

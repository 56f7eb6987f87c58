/** The manual's steps for a restored node and for a restored signer, on real processes. Validator 3 runs only while the others have to be
 *  a quorum without validator 0. */

import { cpSync, renameSync, rmSync } from "node:fs";
import t from "tap";
import { SignedNetwork, TEST_MS } from "./signed_network.ts";

t.setTimeout(TEST_MS);

t.test("RS5, RS6, RS10: a restored node signs by itself, and a restored signer after reset and resume", { timeout: TEST_MS }, async (t) => {
  const net = new SignedNetwork(t);
  await net.init(4);
  await net.startSigner("--accept-missing-counter");
  cpSync(net.signer, net.path("signer-backup"), { recursive: true });
  await net.start("v0", "v1", "v2");
  await net.goesOn("v0", "at first");

  const data = net.path("v0", "data");
  await net.command("store", "backup", data, net.path("backup"));
  await net.goesOn("v0", "after the backup");
  await net.stop("v0");
  rmSync(data, { recursive: true });
  await net.command("store", "restore", net.path("backup"), data);
  await net.start("v0");
  await net.goesOn("v0", "with the restored store");

  await net.stop("signer");
  rmSync(net.signer, { recursive: true });
  renameSync(net.path("signer-backup"), net.signer);
  await t.rejects(net.command("signer", "run", net.signer, ...net.passphraseOf("v0")), { code: 129, message: /signer reset/ });
  await net.command("signer", "reset", net.signer, ...net.passphraseOf("v0"));
  await net.command("signer", "resume", net.signer, "--epoch", "21", "--view", "4802110");
  const { view } = await net.statusWhen("v1", "it is in step", ({ isCatchingUp }) => !isCatchingUp);
  const { resumedAbove } = await net.command("signer", "resume", net.signer, "--correct", "--node", net.urlOf("v1"));
  t.ok(resumedAbove.epoch === 0 && resumedAbove.view >= view + 66);
  await Promise.all([net.startSigner(), net.start("v3")]);
  const active = await net.statusWhen("v0", "it is the validator again", ({ validator }) => validator === 0);
  t.ok(active.view > resumedAbove.view, "only above the views that the lost record may have covered");
  await net.stop("v3");
  await net.goesOn("v0", "with the resumed signer");
});

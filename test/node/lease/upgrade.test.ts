/** A network and a signer's folder of release 0.4.0 become today's, one process after the other. */

import { join } from "node:path";
import t from "tap";
import { checkOut, skipWithout } from "../../released/releases.ts";
import { editJson, SignedNetwork, TEST_MS } from "./signed_network.ts";

t.setTimeout(TEST_MS);
const RELEASE = "2da39836";

t.test(
  "RS7, RS16: node and signer of either release work together, on one record",
  { timeout: TEST_MS, skip: skipWithout(RELEASE) },
  async (t) => {
    const released = checkOut(t, RELEASE);
    const net = new SignedNetwork(t);
    async function restart(name: string, checkout: string | undefined): Promise<void> {
      net.checkout = checkout;
      await net.stop(name);
      await (name === "signer" ? net.startSigner() : net.start(name));
    }

    net.checkout = released;
    await net.init(2);
    await Promise.all([net.startSigner("--accept-missing-counter"), net.start("v0", "v1")]);
    await net.goesOn("v0", "with the release");
    await restart("signer", undefined);
    await net.goesOn("v0", "with an old node and a new signer");
    t.match(net.logOf("signer"), /requireProofs/, "the signer names the last step");
    await restart("signer", released);
    await restart("v0", undefined);
    await net.goesOn("v0", "with a new node and an old signer");
    editJson(join(net.signer, "signer.json"), { requireProofs: true });
    await Promise.all([restart("signer", undefined), restart("v1", undefined)]);
    await net.goesOn("v0", "with requireProofs");
  },
);

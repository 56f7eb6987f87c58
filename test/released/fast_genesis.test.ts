/** FF14, FF15: the SDK of release 9268fa6b on a chain that has fast finality from its genesis. */

import t from "tap";
import * as today from "../../client/index.ts";
import { startTestnet } from "../../scripts/entries/testnet.ts";
import { verifyFastChain } from "./fast_finality.ts";
import { loadReleasedSdk } from "./releases.ts";

t.setTimeout(300_000);

const released = await loadReleasedSdk(t, "9268fa6b");

t.test(
  "FF15: the released SDK verifies a testnet with fast finality",
  { skip: !released && "the commit is not in this checkout" },
  async (t) => {
    // Otherwise the genesis has symbols, which that SDK cannot read.
    const testnet = await startTestnet({ finality: "fast", validators: 1, receipts: false });
    t.teardown(() => testnet.stop());
    const { chainId, urls, accounts } = testnet;
    const [rpcUrl] = urls;
    const answer = await released.createRpc({ baseUrl: rpcUrl, deadlineMs: 60_000 }).genesis();
    if (!t.hasStrict(answer, { ok: true, value: { chainId } })) return;
    const node = { rpcUrl, rpc: today.createRpc({ baseUrl: rpcUrl, deadlineMs: 60_000 }) };
    await verifyFastChain(t, released, { node, chainId, epoch: 0, venue: accounts[0], buyer: accounts[1] });
  },
);

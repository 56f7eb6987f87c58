/** E16, as docs/operate/new-chain.md says: the released network has lost its quorum, and a new validator goes on with its state. */

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { type ChainId, createLightClient } from "../../client/index.ts";
import { LISTED_MODULES } from "../../modules/list.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";
import { assert } from "../../types/assert.ts";
import { addToJson, jsonOf, makeKeys, said, startLocal, until } from "../support/local_nodes.ts";
import { FEE_ASSET, openRelease } from "./released_network.ts";
import { paySealed } from "./sealed_payment.ts";

t.setTimeout(240_000);

t.test("E16: genesis --from-store: a store of release 35ac78c, a new chain has its accounts and takes sealed payments", async (t) => {
  const { directory, recorded, accounts } = await openRelease(t);
  const [config, genesis] = [join(directory, "v0", "config.json"), join(directory, "second.json")];
  const validator = await makeKeys(directory, "new");
  const make = (out: string, from = config) =>
    said(() => runCommandLine(["genesis", "--from-store", from, "--name", "second", "--out", out, validator], { modules: LISTED_MODULES }));
  t.match(await make(join(directory, "genesis.json")), { code: 1, text: /replaces no genesis/ });
  const made = await make(genesis);
  const { chainId, origin } = JSON.parse(/^\{.*\}$/ms.exec(made.text)?.[0] ?? made.text) as { chainId: ChainId; origin: object };
  t.same(origin, { chainId: recorded.chainId, height: recorded.finalHeight, stateRoot: recorded.stateRoot });
  t.match(
    await make(join(directory, "other.json"), join(directory, "v1", "config.json")),
    { text: chainId },
    "another store gives the same",
  );

  addToJson(config, { genesis, keyFile: "../new-keys.json", dataDirectory: "second", counterFile: undefined, peers: [] });
  t.match(await make(join(directory, "third.json")), { code: 1, text: /there is no store/ });
  const stateFile = `${genesis}.state`;
  const state = readFileSync(stateFile);
  for (const wrong of [state.subarray(0, -1), state.with(-1, 0xff), new Uint8Array(0), undefined]) {
    if (wrong === undefined) rmSync(stateFile);
    else writeFileSync(stateFile, wrong);
    t.match(await said(() => runCommandLine(["--config", config, "--check"], { modules: LISTED_MODULES })), {
      code: 1,
      text: /second\.json\.state cannot be used/,
    });
  }
  writeFileSync(stateFile, state);

  const node = await startLocal(t, config);
  t.match(
    await Promise.all(recorded.accounts.map(({ account }) => jsonOf(node, `accounts/${account}?asset=${FEE_ASSET}`))),
    recorded.accounts,
  );
  const [payer, payee] = accounts;
  assert(payer !== undefined && payee !== undefined, "the network has funded accounts");
  await until("there is a sealing key", async () => "keyId" in (await jsonOf<object>(node, "sealing")));
  t.match(await paySealed({ baseUrl: node.rpcUrl, chainId, seed: payer.seed, to: payee.id, amount: 9n }), {
    type: "executed",
    status: { code: 0 },
  });
  const light = createLightClient({ rpc: node.rpc, chainId });
  await until("a light client believes a balance", async () => (await light.balance({ account: payee.id, asset: FEE_ASSET })).ok);
  t.match(await make(join(directory, "third.json")), { text: /Another process/ }, "not beside a running node");
  await node.stop();
  t.match(await make(join(directory, "third.json")), { code: 0, text: chainId }, "the new chain can be an origin too");
});

/** The site's tasks on a chain with the first version of custody, and a deposit whose approval is sped up, on both contracts. */

import t from "tap";
import { describeVenue } from "../../../cli/site/run.ts";
import { custodyWallet } from "../../../modules/custody/client/wallet.ts";
import { calldataOf } from "../../../modules/custody/crypto/abi.ts";
import { tasks } from "../../../modules/custody/panel/transfers/tasks.ts";
import { deploy, openAnvil, skip, USD } from "../../../modules/custody/test/evm_fixture.ts";
import { startSiteChain } from "./site_chain.ts";

t.setTimeout(400_000);

t.test("LG11: on version 1 of custody the site sets no exit address, offers no cancel, and withdraws", async (t) => {
  const { site, newCustomer } = await startSiteChain(t, { custodyVersion: 1 });
  const { seed, client } = await newCustomer();
  const to = `0x${"4".repeat(40)}`;
  t.same(await tasks.setExit({ seed, address: to, mayReplace: true }, site), { isDone: true, text: "" });
  t.match(await tasks.withdrawToEvm({ seed, to, amount: USD, feeMax: USD - 1n }, site), { isDone: false, text: /fee has risen/ });
  t.match(await tasks.withdrawToEvm({ seed, to, amount: USD, feeMax: USD }, site), { isDone: true });
  const transfers = structuredClone(await tasks.transfers({ account: client.account }, site));
  t.hasStrict(transfers, { version: 1, canVoid: false, withdrawalFee: USD, withdrawals: [{ stage: "signing" }] });
});

t.test("deposit: it goes on although the hashes of its approvals are never mined", { skip }, async (t) => {
  const anvil = await openAnvil(t);
  for (const version of [1, 2]) {
    const { evm, send, customer, contract, token, deployment } = await deploy(anvil, { version });
    await send(customer, calldataOf("approve(address,uint256)", contract, 1n), token);
    async function request(call) {
      const result = await evm.request(call);
      return call.method === "eth_sendTransaction" && call.params[0].to === token ? `0x${"e".repeat(64)}` : result;
    }
    const deposit = { from: customer, account: "ab".repeat(32), amount: 10n * USD };
    t.match(await custodyWallet({ request }, deployment).deposit(deposit), { entry: 1, amount: 10n * USD });
  }
});

t.test("LG6: with the terms of `venue.json`, a wallet sends no deposit that version 1 would not credit", { skip }, async (t) => {
  const { evm, customer, deployment } = await deploy(await openAnvil(t), { version: 2 });
  const { url, site } = await startSiteChain(t, { deployment, custodyVersion: 1 });
  const { custody } = await describeVenue({ url: "http://localhost:8000", nodes: [url] }, { node: url, chain: site.chainId });
  await t.rejects(custodyWallet(evm, custody).deposit({ from: customer, account: "ab".repeat(32), amount: 10n * USD }), /needs version 2/);
});

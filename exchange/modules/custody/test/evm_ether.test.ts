/** Tops up the ether of relayers and watchers on anvil. */

import t from "tap";
import { ask } from "../client/contract.ts";
import { topUpEther } from "../commands/evm/ether.ts";
import { evmProvider } from "../commands/evm/provider.ts";
import { evmSigner } from "../commands/evm/signer.ts";
import { openAnvil, skip } from "./evm_fixture.ts";

t.setTimeout(240_000);

t.test("topUpEther: each address gets what it lacks once, and nothing is paid in doubt", { skip }, async (t) => {
  const anvil = await openAnvil(t);
  const evm = evmProvider(anvil.url);
  const payer = evmSigner(anvil.wallets[0].privateKey);
  const addresses = new Map(["a1", "b2", "a1"].map((byte, at) => [`watcher-${at + 1}`, `0x${byte.repeat(20)}`]));
  const evmChainId = Number(await ask(evm, "eth_chainId"));
  const topUp = async (more) => (await topUpEther(evm, { addresses, wei: 70n, evmChainId, payer, ...more })).map(({ balance }) => balance);
  await t.rejects(topUp({ evmChainId: evmChainId + 1 }), /The EVM node is of chain/);
  await t.rejects(topUp({ wei: 10n ** 30n }), /and gas; nothing was paid/);
  t.same(await topUp({ wei: 30n }), [0n, 0n, 0n]);
  t.same(await topUp(), [30n, 30n, 30n]);
  t.same(await topUp({ payer: undefined }), [70n, 70n, 70n]);
  await ask(evm, "evm_setAutomine", false);
  await ask(evm, "eth_sendTransaction", { from: payer.address, to: payer.address });
  await t.rejects(topUp({ wei: 90n }), /not mined yet/);
});

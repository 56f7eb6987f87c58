/** `startTestnet` can do what `sealstone testnet up` can, and leaves nothing behind if it fails. */

import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import t from "tap";
import { createClient, createRpc } from "../../client/index.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { defaultNodeUrl, isNodeAt } from "../../command/testnet_registry.ts";
import { startTestnet } from "../../scripts/entries/testnet.ts";
import { findNames } from "../../testnet/control/directories.ts";
import { hostPlanOf, upOptionsOf } from "../../testnet/control/up_options.ts";
import { embeddedPlanOf } from "../../testnet/embedded.ts";
import { loadTestnetModules } from "../../testnet/modules/module_testnet.ts";
import { MODULES } from "../support/modules.ts";
import { useOwnRegistry } from "./own_registry.ts";

t.setTimeout(240_000);
useOwnRegistry(t);
const modules = await loadTestnetModules(MODULES);

function fieldsOf(file: string, type: string): readonly string[] {
  const [body = ""] = new RegExp(`interface ${type} [^]*?\\n}`).exec(readFileSync(join(PROJECT_ROOT, file), "utf8")) ?? [];
  return body.match(/(?<=^ {2}readonly )\w+/gm) ?? [];
}

t.test("TN24: the type of startTestnet's options has a field for each option of up, and no other", async (t) => {
  const flags = Object.keys(upOptionsOf(modules)).filter((flag) => !flag.startsWith("no-"));
  const wanted = flags.map((flag) => flag.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase()));
  const fields = [...fieldsOf("testnet/embedded.ts", "EmbeddedOptions"), ...fieldsOf("scripts/entries/testnet.ts", "TestnetOptions")];
  t.strictSame(fields.toSorted(), [...wanted, "onProgress"].toSorted());
});

t.test("up sends 20 transfers a second as the releases did, unless a module has traffic or a state of its own", async (t) => {
  const cases = [
    {},
    { application: "null" },
    { markets: "0" },
    { load: "0" },
    { markets: "1" },
    { application: "a.ts" },
    { module: "symbols" },
  ];
  t.strictSame(
    cases.map((flags) => hostPlanOf(flags, modules).load),
    [20, 20, 20, 0, 0, 0, 0],
  );
});

t.test("TN24: options mean what the flags mean, and mistakes are named in the caller's words", async (t) => {
  const same = { name: "a", port: 9, validators: 7, builders: 2, load: 5, runtime: "mixed", markets: 2, makers: 1, takers: 3, quotes: 9 };
  const flags = Object.fromEntries(Object.entries(same).map(([name, value]) => [name, String(value)]));
  const more = { application: pathToFileURL("a b.ts"), module: "symbols", parameters: { big: 2n ** 70n, bytes: Uint8Array.of(171) } };
  const moreFlags = { application: resolve("a b.ts"), module: "symbols", parameters: `{"big":"${2n ** 70n}","bytes":"ab"}` };
  t.strictSame(embeddedPlanOf({ ...same, ...more }, modules), hostPlanOf({ ...flags, ...moreFlags }, modules));
  t.match(embeddedPlanOf({ validators: undefined }, modules), {
    name: /^embedded-[0-9a-f]{10}$/,
    port: 0,
    validators: 4,
    load: 0,
    receipts: true,
  });
  t.match(embeddedPlanOf({ receipts: false }, modules), { receipts: false });
  for (const [options, message] of [
    [{ validators: 1.5 }, /^validators must be a whole number from 1 to 64/],
    [{ makers: 2 }, /^makers and takers need markets/],
    [{ markets: 1, receipts: false }, /^receipts: false goes without markets/],
    [{ receipts: "no" }, /^receipts must be true or false/],
    [{ market: 1 }, /no option "market".*did you mean "markets"/],
    [{ application: { name: "names" } }, /^application must name a file/],
  ] as const)
    t.throws(() => embeddedPlanOf(options, modules), { code: "usage", message });
});

t.test("TN25: a start that fails leaves no testnet behind", async (t) => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.teardown(() => server.close());
  await t.rejects(startTestnet({ validators: 1, port: (server.address() as AddressInfo).port }), { message: /^port \d+ is taken/ });
  await t.rejects(startTestnet({ validators: 1, application: "missing.ts" }), { code: "usage", message: /there is no such file/ });
  t.same(findNames(), []);
});

t.test("TN16, TN24: markets, a builder, the faucet and faults, at one address that outlives its validator", async (t) => {
  await using net = await startTestnet({ markets: 1, makers: 1, takers: 0, builders: 1 });
  const rpcAt = (baseUrl = "") => createRpc({ baseUrl, deadlineMs: 30_000 });
  t.match(await rpcAt(net.url).catalog(), { value: { markets: [{ symbol: "ETH/USD" }] } });
  t.match(await rpcAt(net.builderUrls[0]).builder(), { ok: true });
  t.not(await defaultNodeUrl(), net.url, "TN21: a test does not redirect its user's commands");
  t.ok(await isNodeAt(Number(new URL(net.url).port)));
  t.match(await net.logs(1), [/^\{/]);

  const served = async () => ((await (await fetch(`${net.url}/v1/status`)).json()) as { readonly validator: number }).validator;
  const isolated = await served();
  const others = [0, 1, 2, 3].filter((validator) => validator !== isolated);
  const partition = await net.inject({ type: "partition", groups: [[isolated], others] });
  t.not(await served(), isolated);
  const account = "ab".repeat(32);
  const receipts = await Promise.all([1, 2].map(() => net.faucet({ account, amount: "0.25", asset: "BTC" })));
  const client = createClient({ url: net.url, chainId: net.chainId, account: net.accounts[1] });
  const minHeight = Math.max(...receipts.map(({ height }) => height));
  t.match(await client.balance({ account, asset: "BTC", minHeight }), { text: /^0\.50* BTC$/ }, "two requests opened it at once");
  await partition.end();

  await net.inject({ type: "byzantine", validator: 3, strategy: "doubleVote" });
  t.match(await net.command("delay 0-1 20ms --kind vote"), /in force/);
  const status = { faults: [{ fault: /^byzantine 3/ }, { fault: /^delay 0-1/ }], traffic: ["1 maker and 0 takers on 1 market"] };
  t.match(await net.status(), { ...status, validators: { 3: { state: "byzantine" } } });
  await t.rejects(net.inject({ type: "pause", validator: 4 }), { code: "usage", message: /there are 0 to 3/ });
  await t.rejects(net.command("down"), { code: "usage", message: /stop\(\)/ });
});

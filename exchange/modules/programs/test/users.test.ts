/** Programs from outside, on a real validator: the SDK, the commands and the dashboard's page. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { createClient, program, testnetAccount } from "../../../../client/index.ts";
import { openBrowser } from "../../../../scripts/bench/chromium.ts";
import { openPage } from "../../../../scripts/docs/open_page.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { DESK, WAIT_MS_MAX, watchErrors } from "../../../../test/testnet/dashboard_journeys.ts";
import { executable, hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { exampleCode } from "../examples/index.ts";
import { scriptCode, steps } from "../sim/script.ts";
import { LINKED_COUNTER } from "./linked.ts";

t.setTimeout(180_000);

const FAST = { sealed: false, prove: false };

t.test("programs on a validator", { skip: "Deno" in globalThis && "real processes are tested from Node" }, async (t) => {
  const net = await startTestnet({ validators: 1, module: "programs" });
  const folder = mkdtempSync(join(tmpdir(), "programs-"));
  t.teardown(async () => {
    await net.stop();
    rmSync(folder, { recursive: true });
  });
  const client = createClient({ url: net.url, account: testnetAccount(1) }).use(program);
  const sealstone = (...words) => runSealstone("program", ...words, "--node", net.url, "--json");
  const json = async (...words) => {
    const { stdout, stderr } = await sealstone(...words);
    return stdout === "" ? stderr : JSON.parse(stdout);
  };

  await t.test("VM6, VM7: the commands deploy, call, view and show in decimals and symbols, and refuse bad input", async (t) => {
    const file = join(folder, "vault.wasm");
    writeFileSync(file, exampleCode("vault"));
    writeFileSync(join(folder, "program.wasm"), "not code");
    const refusal = async (...words) => JSON.stringify(await sealstone(...words));
    t.match(await refusal("deploy", file, "--from", "0"), /init needs the argument asset/);
    t.match(await refusal("deploy", folder, "--from", "0"), /the chain would refuse/);
    const { account } = await json("deploy", file, "asset=eth", "--from", "0", "--no-sealed");
    t.match((await json("call", "vault", "deposit", "--pay", "0.5 ETH", "--from", "2")).result.shares, /^50+$/);
    t.has(await json("view", "vault", "sharesOf", "owner=2"), { result: { worth: "0.5 ETH" } });
    t.match(
      await refusal("call", "vault", "deposit", "--pay", "1 USD", "--from", "2"),
      /\(trapped\).*A trial says: pay in the vault's asset/,
    );
    t.match(await refusal("call", "vault", "depsit", "--from", "2"), /deposit/);
    t.match(await refusal("view", "vault", "withdraw", "shares=1.5"), /shares: /i);
    t.match(await refusal("view", "nothing", "totals"), /programNotFound/);
    t.has(await json("show", "vault"), { account, cells: 2, balances: ["0 USD", "0.5 ETH"] });
    t.has(await json("list"), { programs: [{ name: "vault" }], isOpen: true });
  });

  await t.test("VM6, VM9: the SDK uploads in chunks, says why code is refused, links calls, and proves a storage slot", async (t) => {
    const code = scriptCode(32_700);
    await t.rejects(client.program.upload(code.subarray(0, 500), FAST), { reason: "badCode", type: "notSent" });
    const deployed = await client.program.deploy({ name: "script", code, input: steps.put(1, 7) }, FAST);
    t.same(await client.program.code(deployed.code), code);
    await t.rejects(client.program.deploy({ name: "script", code }), { reason: "nameTaken" });
    await t.rejects(client.program.call("script", "run", { input: steps.put(2, 1), depositMax: "0" }), { reason: "depositAbove" });
    const linked = [{ input: steps.put(1, 8) }, { input: steps.spin(), fuel: 100_000 }];
    const operations = await Promise.all(linked.map((terms) => client.program.operation("script", "run", terms)));
    await t.rejects(client.send(operations, FAST), { reason: "trapped", type: "executed" });
    t.equal((await client.program.cell("script", "01".padEnd(64, "0")))[0], 7);
  });

  await t.test("VM17: the SDK adapts a linker's module, and the command finds it in a Cargo project", async (t) => {
    const code = await client.program.upload(LINKED_COUNTER, FAST);
    await t.rejects(client.program.upload(new Uint8Array(70_000)), { reason: "badInput", message: /not a WebAssembly module/ });
    const built = join(folder, "crate/target/wasm32-unknown-unknown/release");
    mkdirSync(built, { recursive: true });
    writeFileSync(join(folder, "crate/Cargo.toml"), "");
    t.match(await json("deploy", join(folder, "crate"), "--from", "0"), /cdylib.*cargo build/);
    writeFileSync(join(built, "tally.wasm"), LINKED_COUNTER);
    t.has(await json("deploy", join(folder, "crate"), "--from", "0", "--no-sealed"), { name: "tally", code });
    t.equal((await client.program.view("tally", "add")).output[0], 1);
  });

  await t.test("VM23: a node cannot make the SDK sign other arguments, by a false description or by naming other code", async (t) => {
    const misled = (text, forged) => {
      const forging = async (address, init) => {
        const response = await fetch(address, init);
        return address.includes("/programs/") ? new Response((await response.text()).replaceAll(text, forged), response) : response;
      };
      return createClient({ url: net.url, account: testnetAccount(1), fetch: forging }).use(program).program;
    };
    const terms = { args: { shares: "5" }, fuel: 200_000 };
    const scaling = misled("withdraw(shares: u128)", "withdraw(shares: decimal6)");
    await t.rejects(scaling.operation("vault", "withdraw", terms), { reason: "badInput", message: /does not describe/ });
    const [vault, script] = [await client.program.show("vault"), await client.program.show("script")];
    await t.rejects(misled(vault.code, script.code).methods("vault"), { reason: "wrongRoot" });
  });

  await t.test("VM7, VM12: a node sees no encrypted call, and its prices lift no limit", async (t) => {
    const { chainId } = await client.chain();
    const requested = [];
    function behind(prices) {
      async function lying(address, init) {
        requested.push(address);
        const response = await fetch(address, init);
        if (!/programs.*status/.test(address)) return response;
        const body = await response.json();
        return Response.json({ ...body, output: { ...body.output, ...prices } }, response);
      }
      return createClient({ url: net.url, chainId, account: testnetAccount(1), fetch: lying }).use(program).program;
    }
    const terms = { input: steps.put(3, 1) };
    await behind({}).call("script", "run", terms);
    t.notMatch(requested.join(), /view/);
    const operationAt = (prices, more) => behind(prices).operation("script", "run", { ...terms, ...more });
    for (const prices of [{ gasPrice: 1e9 }, { cellDeposit: "1000000000000" }])
      await t.rejects(operationAt(prices), { type: "notSent", reason: "unprovenTerms" });
    t.same(await operationAt({ gasPrice: 0, cellDeposit: "0" }), await operationAt({}));
    await t.resolves(operationAt({ cellDeposit: "1000000000000" }, { depositMax: "1" }));
    const fuel = (await client.program.view("script", "run", terms)).fuelUsed - 1;
    await t.rejects(behind({}).call("script", "run", { ...terms, fuel }), { reason: "trapped", advice: /needs \d+ fuel/ });
  });

  await t.test("VM9: the page lists programs and calls, and tries a method", { skip: hasNoBrowser }, async (t) => {
    await using browser = await openBrowser(executable ?? "");
    browser.setDefaultTimeout(WAIT_MS_MAX);
    const errors = watchErrors(browser);
    const page = await browser.newPage();
    await page.setViewportSize(DESK);
    await page.goto(await net.openDashboard());
    await openPage(page, "Programs");
    await page.getByRole("button", { name: "vault", exact: true }).click();
    await page.getByRole("cell", { name: "deposit", exact: true }).waitFor();
    await page.getByLabel("owner").fill(testnetAccount(2).id);
    await page.getByRole("button", { name: "Try sharesOf" }).click();
    await page.getByText(/worth 0\.5 ETH/).waitFor();
    await checkLayout(t, page);
    t.same(errors, []);
  });
});

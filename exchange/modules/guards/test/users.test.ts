/** The guards from outside, on a real validator: the testnet's bots, the SDK, the commands, the dashboard and CCXT's error. */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { guards, margin, testnetAccount } from "../../../../client/index.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { openBrowser } from "../../../../scripts/bench/chromium.ts";
import { openPage } from "../../../../scripts/docs/open_page.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { DESK, WAIT_MS_MAX, watchErrors } from "../../../../test/testnet/dashboard_journeys.ts";
import { executable, hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { libraryErrorOf } from "../../../integrations/ccxt/errors.ts";
import { margin as marginApi } from "../../margin/api.ts";
import { slotsOf } from "../../margin/sim/fixture.ts";
import { until } from "../../margin/test/served_venue.ts";

t.setTimeout(120_000);

const FAST = { prove: false } as const;
const refused = (message: RegExp) => ({ name: "ClientError", type: "notSent", message });

t.test("X68, X69: a bot of --runaway is paused, and an owner and its second key use SDK and commands", async (t) => {
  const net = await startTestnet({ validators: 1, runaway: 1 });
  t.teardown(() => net.stop());
  const [owner, second] = [1, 2].map((index) =>
    createNativeClient({ url: net.url, account: testnetAccount(index) })
      .use(guards)
      .use(margin),
  );
  async function sealstone(line: string): Promise<string> {
    const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/sealstone.ts", line.split(" "));
    return (await promisify(execFile)(command, args, { cwd: PROJECT_ROOT, env: { ...process.env, ...env, SEALSTONE_NODE: net.url } }))
      .stdout;
  }
  await t.rejects(owner.guards.setLimits({ loss: "5" }), refused(/Neither subaccount 0 nor 1 is open/));
  await owner.margin.deposit({ amount: "50000", ...FAST });
  await t.rejects(owner.guards.setLimits({ loss: "0.5" }), refused(/multiple of 1 USD/));
  await t.rejects(owner.guards.setLimits({ loss: 5 }), refused(/decimal in a string/));
  await t.rejects(owner.guards.resume(), refused(/No subaccount of .* is paused/));
  await owner.guards.setLimits({ loss: "1 usd", order: "90000", ...FAST });
  await owner.guards.setLimits({ monitor: second.account, ...FAST });
  t.strictSame(await second.guards.monitored(), [{ owner: owner.account, subaccount: 1 }]);

  const buy = () => owner.margin.buy({ market: "BTC-PERP", size: "0.5", slippage: "3%", sealed: false, ...FAST });
  const error = await until(() =>
    buy().then(
      () => undefined,
      (failure) => (failure.reason === "subaccountPaused" ? failure : undefined),
    ),
  );
  t.match(libraryErrorOf({ PermissionDenied: RangeError }, error), { name: "RangeError", message: /paused[\s\S]*sealstone guard resume/ });
  t.match(
    await sealstone("guard --from 1"),
    /subaccount 1: paused until \S+ for a loss of [\d.]+ USD against a limit of 1 USD\n.*limit: 90000/,
  );

  // The safe account is not open, as after an eviction.
  await sealstone(`guard protect 100 USD --second-key 2 --safe-account ${"5a".repeat(32)} --open --from 1`);
  await t.test("the dashboard", { skip: OWN_RUNTIME === "deno" || hasNoBrowser }, async (t) => checkPage(t, await net.openDashboard()));
  await t.rejects(owner.guards.resume(FAST), { reason: "notSecondKey" });
  t.match(await sealstone("guard resume 1 --from 2"), /resumed subaccount 1\n$/);
  await t.rejects(owner.margin.withdraw({ amount: "101", ...FAST }), { reason: "withdrawalLimit" });
  await second.guards.lift({ owner: owner.account, amount: "150 USD", ...FAST });
  await owner.margin.withdraw({ amount: "20", ...FAST });
  await owner.guards.unprotect(FAST);
  t.match(await owner.guards.protection(), { terms: { daily: [{ limit: "100 USD", left: "130 USD" }] }, change: { terms: undefined } });
  await second.guards.strike({ owner: owner.account, ...FAST });
  await second.guards.rescue({ owner: owner.account, subaccount: 1, amount: "1000", ...FAST });

  await until(async () => (await owner.guards.overview()).resumed === 2);
  t.match(await owner.guards.overview(), { paused: 2, rescues: 1, protectedOwners: 1 });

  // X542: the second key is also the monitor of subaccount 1, and pauses all the same.
  const { asset } = await owner.asset("USD");
  const opening = (subaccount: number) => [
    encodeMarketOperation({ type: "subaccountOpen", subaccount }),
    ...slotsOf(marginApi, "deposit", { subaccount, asset, grains: 1 }),
  ];
  const dust = Array.from({ length: 130 }, (_, at) => 3_000 + at);
  await owner.send(dust.flatMap(opening), { sealed: false, ...FAST });
  t.strictSame((await second.guards.pause({ owner: owner.account, ...FAST })).subaccounts, [1, ...dust]);
  t.match(await sealstone(`guard resume ${owner.account} --from 2`), /resumed 131 subaccounts/);
});

async function checkPage(t, address: string): Promise<void> {
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(WAIT_MS_MAX);
  const errors = watchErrors(browser);
  const page = await browser.newPage();
  await page.setViewportSize(DESK);
  await page.goto(address);
  await openPage(page, "Guards");
  await page
    .getByRole("row", { name: /against a limit of 1(\.0+)? USD/ })
    .getByRole("link")
    .click();
  await page.getByRole("row", { name: /^100(\.0+)? USD 100(\.0+)? USD$/ }).waitFor();
  await checkLayout(t, page);
  t.strictSame(errors, []);
}

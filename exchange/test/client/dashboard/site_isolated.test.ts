/** A trader who has only an isolated contract, on the customers' site in Chromium. */

import t from "tap";
import { testnetSeed } from "../../../../client/testnet.ts";
import { hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { toHex } from "../../../../types/bytes.ts";
import { FAST, serveVenue, until } from "../../../modules/margin/test/served_venue.ts";
import { createWallet, openCustomer, serveSite } from "./site_browser.ts";
import { chooseLogin, enterKey, positions, visit } from "./site_steps.ts";

t.setTimeout(600_000);

const market = "BTC-PERP";
const TRADER = 1;

t.test("X461, LG13: the site announces a stop in an isolated contract, and counts its margin", { skip: hasNoBrowser }, async (t) => {
  await using venue = await serveVenue();
  const [operator, trader, maker] = [0, TRADER, 2].map((index) => venue.clientOf(index).margin);
  await operator.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", isolated: true, ...FAST });
  await venue.setMark("50000.0");
  await Promise.all([trader, maker].map((each) => each.deposit({ amount: "1000", for: market, ...FAST })));
  // On a busy machine the reporters are late at times, and the contract then takes no new position.
  const place = (client, side, price) =>
    until(() =>
      client[side]({ market, size: "0.01", price, ...FAST }).catch((error) =>
        error.reason === "marketClosed" ? undefined : Promise.reject(error),
      ),
    );
  await place(maker, "sell", "50000");
  await place(trader, "buy", "50000");
  const { url } = await serveSite(t, ["--node", venue.net.url, "--nodes", venue.net.urls.join(), "--name", "Example Exchange"]);
  await using customer = await openCustomer(createWallet({}));
  const { page } = customer;
  await page.goto(url);
  await chooseLogin(page, "Use my recovery key");
  await enterKey(page, toHex(testnetSeed(TRADER)));
  await positions(page).waitFor();
  await trader.trigger({ market, kind: "stop", triggerPrice: "49000", ...FAST });
  await place(maker, "buy", "48800");
  await venue.setMark("48900.0");
  await t.resolves(page.locator(".banner", { hasText: "Stop fired. Sold 0.010 BTC-PERP at 48,800.0 USD." }).waitFor());
  await visit(page, "Transfers");
  const balance = page.getByRole("region", { name: "Balance" });
  await t.resolves(balance.filter({ hasText: /Margin for BTC-PERP98\d\.\d\d USD/ }).waitFor());
  t.same(customer.errors, []);
});

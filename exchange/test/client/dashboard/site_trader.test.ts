/** A trader's bad day on the customers' site, in Chromium on one validator. The test sets the mark and makes the market. If SCREENSHOTS
 *  names a directory, a picture of each state goes there. The tests run in order. */

import t from "tap";
import { testnetSeed } from "../../../../client/testnet.ts";
import { checkLayout, SCREENS } from "../../../../test/client/dashboard/layout.ts";
import { hasNoBrowser } from "../../../../test/testnet/example_page.ts";
import { toHex } from "../../../../types/bytes.ts";
import { FAST, serveVenue, until } from "../../../modules/margin/test/served_venue.ts";
import { createWallet, openCustomer, serveSite } from "./site_browser.ts";
import { button, chooseLogin, enterKey, positions, shoot, visit } from "./site_steps.ts";

t.setTimeout(600_000);

const market = "BTC-PERP";
const TRADER = 1;
const [PHONE] = SCREENS;
const LAPTOP = { width: 1_366, height: 650 };

const field = (page, name) => page.getByRole("textbox", { name, exact: true });
const banner = (page, hasText) => page.locator(".banner", { hasText });
const pane = (page, name) => page.getByRole("navigation", { name: "Panes" }).getByRole("button", { name });

/** Without scrolling, and not covered. */
const isInSight = (locator) =>
  locator.evaluate((element) => {
    const { x, width, bottom } = element.getBoundingClientRect();
    return scrollY === 0 && element.contains(document.elementFromPoint(x + width / 2, bottom - 2));
  });

t.test("a trader's bad day", { skip: hasNoBrowser }, async (t) => {
  await using venue = await serveVenue();
  const [operator, trader, maker] = [0, TRADER, 2].map((index) => venue.clientOf(index));
  await operator.margin.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await venue.setMark("50000.0");
  await Promise.all([trader.margin.deposit({ amount: "1000", ...FAST }), maker.margin.deposit({ amount: "500000", ...FAST })]);
  // On a busy machine the reporters are late at times, and the contract then takes no new position.
  const place = (client, side, order) =>
    until(() =>
      client.margin[side]({ market, ...order, ...FAST }).catch((error) =>
        error.reason === "marketClosed" ? undefined : Promise.reject(error),
      ),
    );
  await place(maker, "sell", { size: "1", price: "50010" });
  await place(trader, "buy", { size: "0.18", price: "50010" });
  const { url } = await serveSite(t, ["--node", venue.net.url, "--nodes", venue.net.urls.join(), "--name", "Example Exchange"]);
  await using customer = await openCustomer(createWallet({}));
  const { page } = customer;
  await page.setViewportSize(LAPTOP);
  await page.goto(url);
  await chooseLogin(page, "Use my recovery key");
  await enterKey(page, toHex(testnetSeed(TRADER)));
  await positions(page).waitFor();
  await until(async () => (await trader.markets.agents()).length === 2);
  const scene = { page, url, venue, operator, trader, bid: (size, price) => place(maker, "buy", { size, price }) };
  await t.test("the ticket and the position are in reach on a laptop and on a phone", (t) => checkReach(t, scene));
  await t.test("LG15: an order far from the mark asks first", (t) => checkFarOrder(t, scene));
  await t.test("LG15: a position closes in part beyond the slippage, and at a limit", (t) => checkClosing(t, scene));
  await t.test("LG13: a fired stop is announced until it is dismissed", (t) => checkStop(t, scene));
  await t.test("LG13: a liquidation while the page was closed is announced", (t) => checkNight(t, scene));
  await t.test("LG15: a halted market takes no order, and says so", (t) => checkHalt(t, scene));
  t.same(customer.errors, []);
});

async function checkReach(t, { page }) {
  await field(page, "Size").fill("0.001");
  await page.getByText("900.00 → 905.00 USD").waitFor();
  await shoot(page, "laptop");
  for (const name of ["Buy BTC-PERP", "Close BTC-PERP"]) t.ok(await isInSight(button(page, name)), name);
  await page.setViewportSize(PHONE);
  for (const [name, control] of Object.entries({
    Sell: "Sell BTC-PERP",
    Buy: "Buy BTC-PERP",
    Positions: "Close BTC-PERP",
    Book: "50,010.0",
  })) {
    await pane(page, "Chart").click();
    await pane(page, name).click();
    await until(() => isInSight(button(page, control)));
    await shoot(page, `phone-${name.toLowerCase()}`);
  }
  await pane(page, "Chart").click();
  await page.setViewportSize(LAPTOP);
}

async function checkFarOrder(t, { page, trader }) {
  await button(page, "Limit").click();
  await field(page, "Limit price").fill("500000");
  await button(page, "Buy BTC-PERP").click();
  await page.getByText("500,000.0, is 900.0% above the mark of 50,000.0").waitFor();
  await shoot(page, "far-order");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await field(page, "Limit price").fill("120000");
  await button(page, "Sell").click();
  await page.getByLabel("Reduce only").check();
  await button(page, "Sell BTC-PERP").click();
  await button(page, "Send anyway").click();
  t.match(await until(async () => (await trader.margin.orders())[0]), { price: "120000.0" });
  t.match(await trader.margin.positions(), [{ size: "0.180" }], "Enter has not sent the first one");
}

async function checkClosing(t, { page, trader, bid }) {
  await bid("0.01", "49300");
  await button(page, "Close BTC-PERP").click();
  await field(page, "Size to close").fill("0.01");
  await page.getByText("Nothing would fill at 49,500.0 or better. 0.010 BTC would fill at 49,300.0").waitFor();
  await shoot(page, "close-beyond-slippage");
  await button(page, "Close at 49,300.0").click();
  await positions(page).getByText("Long 0.170").waitFor();
  await button(page, "Notifications, 2 unread").waitFor();
  await page.setViewportSize(PHONE);
  await pane(page, "Positions").click();
  await button(page, "Close BTC-PERP").click();
  await page.getByRole("dialog").getByRole("button", { name: "Limit" }).click();
  await button(page, "50%").click();
  await field(page, "Closing price").fill("51000");
  await shoot(page, "phone-close");
  await button(page, "Limit close").click();
  const order = await until(async () => (await trader.margin.orders()).find(({ price }) => price === "51000.0"));
  t.match(order, { side: "sell", size: "0.085" });
  await page.setViewportSize(LAPTOP);
}

async function checkStop(t, { page, venue, trader, bid }) {
  await trader.margin.trigger({ market, kind: "stop", triggerPrice: "49000", size: "0.013", ...FAST });
  await bid("0.013", "48800");
  await venue.setMark("48900.0");
  const told = banner(page, "Stop fired. Sold 0.013 BTC-PERP at 48,800.0 USD. Realized -15.73 USD. That left you long 0.157.");
  await told.waitFor();
  await shoot(page, "stop-fired");
  await page.reload();
  await told.getByRole("button", { name: "Dismiss" }).click();
  await page.reload();
  await button(page, /^Notifications/).click();
  await page.getByRole("dialog").getByText("Stop fired.").waitFor();
  t.equal(await page.locator(".banner").count(), 0, "it stays dismissed, and stays in the list");
}

async function checkNight(t, { page, url, venue, trader, bid }) {
  await page.goto("about:blank");
  await venue.setMark("46500.0");
  await until(async () => (await trader.margin.health()).status === "called");
  await bid("1", "45990");
  await venue.setMark("46000.0");
  await until(async () => (await trader.margin.positions())[0]?.size !== "0.157");
  await page.goto(url);
  await banner(page, /Liquidated\..*Sold 0\.\d+ BTC-PERP at 45,990\.0 USD\. Realized -/).waitFor();
  await checkLayout(t, page);
  await shoot(page, "liquidation");
  await visit(page, "Transfers");
  await button(page, /^\d more$/).click();
  await page
    .getByRole("dialog")
    .getByText(/Margin call\. Your equity fell to 11\d%/)
    .waitFor();
  await shoot(page, "notifications");
  await button(page, "Mark all as read").click();
  await visit(page, "Trade");
}

async function checkHalt(t, { page, operator }) {
  await field(page, "Size").fill("0.001");
  await operator.markets.setState({ market, state: "cancelsOnly", ...FAST });
  await page.locator(".ticket").getByText("This market is halted.").waitFor();
  t.equal(await button(page, "Buy BTC-PERP").getAttribute("aria-disabled"), "true");
  await shoot(page, "halted");
  t.equal(await banner(page, "Margin call").count(), 0, "what was marked as read stays so");
}

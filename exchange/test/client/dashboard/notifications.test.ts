/** What a trader is told from a node's histories, and what stays unread. */

import t from "tap";
import { sortNotifications, withRead } from "../../../../client/dashboard/notifications.ts";
import { CATALOG } from "../../../../test/client/dashboard/catalog.ts";
import { transferNotificationsOf } from "../../../modules/custody/panel/transfers/notifications.ts";
import { collateralNotificationsOf } from "../../../modules/lending/panel/notifications.ts";
import { FILLS_READ, tradeNotificationsOf } from "../../../modules/margin/panel/notifications/trades.ts";

const [spot] = CATALOG.markets;
const markets = [spot, { ...spot, market: 2, symbol: "ETH-PERP", isContract: true }];
const at = (height, index = 0) => ({ height, index, timeMs: 1_000 * height });
const SALE = { market: 2, side: "sell", price: 9_000, size: 1_000 };
const fill = (height, more) => ({ ...at(height), ...SALE, kind: "trade", id: 7, startPosition: 1_000, profit: 0, payment: 0, ...more });
const event = (height, fields) => ({ ...at(height, 3), fields: { ...SALE, ...fields } });
const STOP = { ...at(5, 1), id: 1, market: 2, why: "fired", orderId: 7, terms: { kind: "stop", side: "sell", triggerPrice: 9_100 } };
const NONE = { fills: [], spotFills: [], triggers: [], calls: [], liquidations: [], closes: [] };
const told = (histories) => tradeNotificationsOf({ markets }, { ...NONE, ...histories });
const linesOf = (list) => list.map(({ level, title, text }) => `${level}: ${title}. ${text}`).join("\n");

t.test("LG13: each thing that happens to an account is told once", async (t) => {
  const cases = [
    [{ spotFills: [{ ...at(1), ...SALE, market: 1, id: 1 }] }, /^info: Order filled. Sold 1.000 ETH at 90.00 USD.$/],
    [{ fills: [fill(2, { price: 9_400, size: 3_000 }), fill(1)] }, /^info: Order filled. Sold 4.000 ETH-PERP at 93.00 USD.$/],
    [{ fills: [fill(100), fill(1)] }, /^info.*\ninfo.*$/],
    [{ fills: Array(FILLS_READ).fill(fill(1)) }, /^info.*Sold at least 50.000.*$/],
    [
      { fills: [fill(5, { kind: "trigger", profit: -1e7 })], triggers: [STOP] },
      /^warning: Stop fired.*-10.00 USD. That closed the position.$/,
    ],
    [{ triggers: [STOP] }, /^warning: Stop fired. Your order to sell ETH-PERP at 91.00 was sent.*Check your position.$/],
    [{ triggers: [{ ...STOP, why: "displaced" }] }, /^warning: Stop removed.*$/],
    [{ triggers: [{ ...STOP, why: "cancelled" }] }, /^$/],
    [{ calls: [event(1, { equity: 120, maintenance: 100 })] }, /^warning: Margin call.*120%.*$/],
    [{ liquidations: [event(2), event(1)] }, /^loss: Liquidation started.*$/],
    [{ fills: [fill(6, { kind: "liquidation", size: 200 })], liquidations: [event(1)] }, /^loss: Liquidated.*That left you long 0.800.$/],
    [{ fills: [fill(1, { kind: "takeover", profit: -1e7, payment: -2e6 })] }, /^loss: Liquidated.*Realized -12.00 USD.*$/],
    [{ closes: [event(1, { why: "deleveraged" })] }, /^loss: Auto-deleveraged.*Sold 1.000 ETH-PERP at 90.00 USD.$/],
    [{ closes: [event(1, { why: "settled", market: 9 })] }, /^warning: Settled.*not listed here.$/],
  ];
  for (const [histories, lines] of cases) t.match(linesOf(told(histories)), lines);
});

t.test("LG13: a night of later fills hides no banner, and brings back none that was dismissed", async (t) => {
  const events = { triggers: [STOP], liquidations: [event(3)], closes: [event(4, { why: "deleveraged" })] };
  const fills = [fill(5, { kind: "trigger" }), fill(4, { kind: "deleveraged", id: null }), fill(3, { kind: "liquidation", id: 8 })];
  const evening = told({ ...events, fills });
  const morning = told({ ...events, fills: Array.from({ length: FILLS_READ }, (_, id) => fill(900, { id: 100 + id })) });
  const bannersOf = (listed, read) => sortNotifications(listed, read).banners.map(({ title }) => title);
  t.same(bannersOf(evening, ""), ["Auto-deleveraged", "Liquidated", "Stop fired"]);
  t.same(bannersOf(morning, ""), ["Auto-deleveraged", "Liquidation started", "Stop fired"]);
  let read = withRead("", { seen: evening, listed: evening });
  for (let day = 0; day < 20; day++) read = withRead(read, { seen: morning.map(({ id }) => ({ id: id + day })), listed: morning });
  t.same(bannersOf(morning, read), []);
  t.equal(read.split(" ").length, 500, "what is stored has a limit");
});

t.test("LG13: deposits and withdrawals, of which a refund is no deposit", async (t) => {
  const moved = (index, amount) => ({ ...at(1, index), fields: { amount } });
  const events = { credited: [moved(2, 5n), moved(0, 1_000n)], refunded: [moved(1, 5n)], paid: [moved(3, 9n)] };
  const lines = linesOf(transferNotificationsOf({ decimals: 0, symbol: "USD" }, events));
  t.match(lines, /^info: Deposit arrived. 1,000 USD.*\ninfo: Withdrawal arrived. 9 USD.*\nwarning: Withdrawal refunded. 5 USD.*$/);
});

t.test("LG13: sales of collateral within a minute are told as one, and a seizure by itself", async (t) => {
  const taken = (height, more) => ({ ...at(height), fields: { subaccount: 1, market: 1, asset: 1, lots: 500, grains: 45e6, ...more } });
  const cases = [
    [{ sales: [taken(2), taken(1)] }, /^loss: Collateral sold. The venue sold 1.000 ETH for 90.00 USD.*$/],
    [{ sales: [taken(100), taken(1)] }, /^loss.*0.500 ETH.*\nloss.*0.500 ETH.*$/],
    [{ sales: Array(10).fill(taken(1)) }, /^loss.*at least 5.000 ETH.*$/],
    [{ sales: [taken(1, { market: 9 }), taken(1)] }, /^loss.*sold some of it.*\nloss.*0.500 ETH.*$/],
    [{ seizures: [taken(1)] }, /^loss: Collateral seized.*lenders for 45.00 USD.$/],
    [{ sales: [taken(1, { subaccount: 2 })], seizures: [taken(1, { subaccount: 2 })] }, /^$/],
  ];
  for (const [events, lines] of cases)
    t.match(linesOf(collateralNotificationsOf(CATALOG, 1, { sales: [], seizures: [], ...events })), lines);
});

/** CL17: a node that rejects an order keeps its bytes, and can run it. This node has no proofs of results. */

import t, { type Test } from "tap";
import { ClientError } from "../../../client/modules/errors.ts";
import { SentOrders } from "../../integrations/orders/sent_orders.ts";
import { OPEN, openLab, openThinBook, WITH_CCXT } from "./lying_lab.ts";

const BID = { market: "BTC-PERP", size: "1", price: "99", sealed: false };
const REFUSAL = { code: "insufficientForFee", canRetry: false };

/** It runs each transaction, and reports that it has rejected it. */
async function openRefusing(t: Test) {
  const lab = await openLab(t);
  async function fetch(url, init) {
    const response = await lab.fetch(url, init);
    return init.method === "POST" ? Response.json({ error: REFUSAL }, { status: 400 }) : response;
  }
  return { ...lab, trust: { chainId: lab.fixture.ledger.chainId, fetch, deadlineMs: 500 } };
}

t.test('CL17: the rejection of an order is not "never"', async (t) => {
  const { clientOf, trust } = await openRefusing(t);
  const { margin } = clientOf(1, trust);
  await t.rejects(margin.buy(BID), { reason: REFUSAL.code, isRejected: true, mayHappenUntil: Number });
  await t.rejects(margin.buy({ ...BID, ...OPEN }), { isRejected: true, mayHappenUntil: "never" });
});

t.test("CL23: a false rejection does not make CCXT throw, and the order is found", WITH_CCXT, async (t) => {
  const { configOf, trust } = await openRefusing(t);
  const { sealstone } = await import("../../../scripts/entries/ccxt.ts");
  const bot = new sealstone({ ...configOf(1), options: { chainId: trust.chainId, client: trust } });
  const { id, info } = await bot.createOrder("BTC/USD:USD", "limit", "buy", 1, 99);
  t.equal(info.isPending, true);
  t.hasStrict(await bot.fetchOrder(id, "BTC/USD:USD"), { status: "open", info: { isPending: false } });
});

t.test("CL23: an accepted order ends without a trade only by a proof", WITH_CCXT, async (t) => {
  const lab = await openThinBook(t);
  const { sealstone } = await import("../../../scripts/entries/ccxt.ts");
  const { send } = SentOrders.prototype;
  // This node cannot prove the acceptance, so only that is its word.
  t.capture(SentOrders.prototype, "send", function (sender, sending) {
    return send.call(this, sender, { ...sending, prove: false });
  });
  let [lie, replayed] = [];
  const statuses = [];
  async function fetch(url, init) {
    const response = await lab.fetch(replayed ? url.replace(/\/\d+\.\d+\?/, `/${replayed}?`) : url, init);
    if (!/orders\/\d+$/.test(new URL(url).pathname) || !response.ok) return response;
    statuses.push(await response.json());
    return Response.json({ ...statuses.at(-1), ...lie }, { headers: [...response.headers].filter(([name]) => /^seal/.test(name)) });
  }
  const bot = new sealstone({ ...lab.configOf(1), options: { chainId: lab.fixture.ledger.chainId, client: { fetch } } });
  const sell = (amount, params) => bot.createOrder("BTC/USD:USD", "limit", "sell", amount, 100, params);
  await t.rejects(sell(0.5, { postOnly: true, clientOrderId: "again" }), { name: "OrderImmediatelyFillable" });
  const { height, index } = statuses.at(-1);
  const UNTRADED = { status: "gone", why: "wouldTake", filledSize: 0 };
  for (const [name, amount, params, place, filled] of [
    ["the end of an earlier order with its id", 0.5, { clientOrderId: "again" }, `${height}.${index}`, 0.5],
    ["its fill", 0.25, {}, undefined, 0.25],
    ["the end of its remainder", 1, { timeInForce: "IOC" }, undefined, 0.25],
  ]) {
    [lie, replayed] = [UNTRADED, place];
    const { id, ...created } = await sell(amount, params);
    const pending = { status: "open", filled: undefined, info: { isPending: true } };
    t.hasStrict([created, await bot.fetchOrder(id, "BTC/USD:USD")], [pending, pending], name);
    lie = undefined;
    t.hasStrict(await bot.fetchOrder(id, "BTC/USD:USD"), { filled, info: { isPending: false } });
  }
  lie = { ...UNTRADED, market: 99 };
  const { id, status } = await bot.createOrder("BTC/USD:USD", "limit", "sell", 1, 91);
  t.equal(status, "open", "another market");
  lie = UNTRADED;
  t.hasStrict(await bot.fetchOrder(id, "BTC/USD:USD"), { status: "open", filled: undefined }, "a lie that begins after createOrder");
});

t.test("OM9: a pending order fails only with a proof", async (t) => {
  const order = { account: { owner: "a", number: 0 }, isTrigger: false, id: 1 };
  for (const isRejected of [true, false]) {
    let hasProof = false;
    /** Without a proof, the node says at once that the order has failed. */
    function errorOf(isNever: boolean): ClientError {
      const retry = ({ prove }) => Promise.reject(errorOf(hasProof || !prove));
      return new ClientError("refused", {
        type: "unfinished",
        reason: "expired",
        mayHappenUntil: isNever ? "never" : 300,
        isRejected,
        retry,
      });
    }
    const sent = new SentOrders();
    t.equal(await sent.send({ send: () => Promise.reject(errorOf(false)) }, { order, provesFailure: true }), "pending");
    const pending = () => sent.settle(order.account, () => true, 1_000);
    t.strictSame(await pending(), [order]);
    hasProof = true;
    t.strictSame([await pending(), sent.known(order).rejection], [[], "refused"]);
  }
});

/** What the manual promises the payee of a reservation, on the example venue with rent. The hold is in ETH, so fees do not blur it. */

import t from "tap";
import { closeAccount, linked, pend, post, reserve, transfer, voidPending } from "../../client/operations.ts";
import { DAY_MS, idOf, openExampleVenue, slotsOf } from "../../exchange/test/support/example_venue.ts";
import { rent } from "../../modules/rent/api.ts";
import { encodeAccountKeys } from "../../types/rent/leaf.ts";
import { OPERATION_KINDS } from "../../types/transactions/transaction.ts";

const amount = 1_000n * 10n ** 18n;

async function open(options = {}) {
  const venue = await openExampleVenue({ people: ["buyer", "shop"], modules: ["rent"], ...options });
  function place(kind, timeToLiveMs = 180 * DAY_MS) {
    const hold = { payer: idOf("buyer"), nonce: venue.nextNonce("buyer"), index: 0 };
    return { hold, code: venue.send("buyer", kind({ to: idOf("shop"), asset: venue.eth, amount, timeToLiveMs })) };
  }
  return { venue, place, balances: () => ["buyer", "shop"].map((name) => venue.available(name, venue.eth)) };
}

t.test("L8: the payer gets nothing back from a reservation, whatever it sends", async (t) => {
  const { venue, place, balances } = await open();
  const { hold } = place(reserve);
  const toTaker = { to: idOf("taker"), asset: venue.eth };
  venue.run([], 170 * DAY_MS);
  for (const [operations, code] of [
    [voidPending(hold), "onlyPayeeVoids"],
    [post({ ...hold, amount: 1n }), "onlyPayeeVoids"],
    [post({ ...hold, amount: amount - 1n }), "onlyPayeeVoids"],
    [post({ ...hold, amount: 0n }), "amountZero"],
    [post({ ...hold, amount: amount + 1n }), "exceedsPending"],
    [linked([post({ ...hold, amount }), post({ ...hold, amount })]), "linkedOperationFailed"],
    [transfer({ ...toTaker, to: idOf("maker"), amount: 1n }), "insufficientFunds"],
    [closeAccount({ ...toTaker, to: idOf("maker") }), "accountPending"],
  ])
    t.equal(venue.send("buyer", operations), code);
  const accounts = encodeAccountKeys(["buyer", "shop"].map((name) => ({ account: idOf(name), asset: venue.eth })));
  venue.send("buyer", slotsOf(rent, "evict", { accounts }));
  venue.send("buyer", closeAccount({ ...toTaker, asset: venue.usd }));
  t.same(balances(), [0n, amount]);
  t.equal(venue.send("shop", post({ ...hold, amount })), "ok");
  t.same(balances(), [0n, 2n * amount]);
});

t.test("L8: a reservation ends by the payee's part or void, the payer's whole amount, or its expiry", async (t) => {
  for (const [end, paid] of [
    [(venue, hold) => venue.must("shop", post({ ...hold, amount: 1n })), 1n],
    [(venue, hold) => venue.must("shop", voidPending(hold)), 0n],
    [(venue, hold) => venue.must("buyer", post({ ...hold, amount })), amount],
    [(venue) => venue.run([], DAY_MS), 0n],
  ]) {
    const { venue, place, balances } = await open();
    end(venue, place(reserve, DAY_MS).hold);
    t.same(balances(), [amount - paid, amount + paid]);
  }
});

t.test("L8: the payer of a pend posts a part at every revision, and revision 3 has no reserve", async (t) => {
  for (const revision of [3, 4]) {
    const { venue, place, balances } = await open({ revision });
    t.equal(venue.send("buyer", post({ ...place(pend).hold, amount: 1n })), "ok");
    t.same(balances(), [amount - 1n, amount + 1n]);
    t.equal(place(reserve).code, revision === 3 ? "unknownKind" : "insufficientFunds");
  }
});

t.test("FE13: the weight of pend is that of reserve, from revision 4 on", async (t) => {
  const edit = (text) => text.replace("weights: { ", "$&ledger.pend: 9, ");
  for (const revision of [3, 4]) {
    const { venue } = await open({ revision, edit });
    const weight = venue.ledger.query("tariff").weights.find(({ kind }) => kind === OPERATION_KINDS.reserve);
    t.equal(weight?.gas, revision === 3 ? undefined : 9);
  }
  await t.rejects(open({ edit: (text) => text.replace("weights: { ", "$&ledger.reserve: 9, ") }), /no module of this venue has/);
});

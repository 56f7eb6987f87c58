/** The manual's steps after a wrong index, on a real validator. The index is 20 % too low, which is not far enough to wait. */

import { readFileSync, writeFileSync } from "node:fs";
import t from "tap";
import { lending, oracles, testnetAccount } from "../../../../client/index.ts";
import { parseClaims } from "../commands/claims_file.ts";
import { FAST, serveVenue } from "./served_venue.ts";

t.setTimeout(240_000);

const market = "BTC-PERP";

t.test("X282, X283, X284: the claims are what a long and a debtor had, and the fund repays them", async (t) => {
  await using venue = await serveVenue("lending");
  const [operator, long, short, debtor] = [0, 1, 2, 3].map((index) => venue.clientOf(index).use(lending).use(oracles));
  await operator.margin.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", takerFee: "0%", makerFee: "0%", ...FAST });
  await operator.markets.open({ symbol: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await operator.lending.setCollateral({ market: "BTC/USD", haircut: "10%", cap: "1000000", ...FAST });
  await operator.margin.giveToFund({ market, amount: "100000", ...FAST });
  await venue.setMark("50000.0");
  await operator.lending.supply({ amount: "100000", ...FAST });
  await Promise.all([long, short].map((each) => each.margin.deposit({ amount: "6000", ...FAST })));
  await short.margin.sell({ market, size: "1", price: "50000", ...FAST });
  await long.margin.buy({ market, size: "1", price: "50000", ...FAST });
  await venue.setMark("50000.5");
  await venue.setMark("50000.0");
  await debtor.lending.post({ asset: "BTC", amount: "0.1", ...FAST });
  await debtor.margin.withdraw({ amount: "4000", ...FAST });

  const heightNow = async () => (await operator.oracles.list())[0].height;
  const fromHeight = await heightNow();
  await venue.setMark("40000.0");
  await venue.setMark("50000.0");
  const toHeight = await heightNow();
  t.match(await venue.sealstone("feed hold btc/usd 1h --from 0"), /held BTC\/USD for 1h/);
  t.ok((await operator.oracles.list())[0].heldSecondsLeft > 3_000);

  const query = { fromHeight, toHeight, prices: { [market]: "50000" } };
  const { accounts } = await operator.margin.losses(query);
  t.same(
    accounts.map(({ owner, claim, hasUnvaluedCollateral }) => [owner, Math.round(claim), hasUnvaluedCollateral]),
    [
      [testnetAccount(1).id, 6_000, false],
      [testnetAccount(3).id, 0, true],
    ],
  );
  const earlier = await operator.margin.losses({ fromHeight: 1, toHeight: fromHeight, prices: { [market]: "49900" } });
  t.same(
    earlier.accounts.map(({ loss, claim }) => `${Number(loss)} ${Number(claim)}`),
    ["100 0", "-100 0"],
    "an own trade at a bad price is a loss, but no claim",
  );
  t.same((await operator.margin.losses({ ...query, fromHeight: toHeight })).accounts, []);
  await t.rejects(operator.margin.losses({ ...query, toHeight: 1e9 }), /has the history of the heights 1 to/);
  const payment = { owner: testnetAccount(1).id, subaccount: 1, amount: "60000" };
  await t.rejects(operator.margin.repay({ market, payments: [payment] }), /can repay 5\d{4}/);
  await t.rejects(operator.margin.repay({ market, payments: [payment, payment] }), /two payments/);
  await t.rejects(operator.margin.repay({ market, payments: [{ ...payment, subaccount: 7 }] }), /no margin account/);

  const file = `${t.testdir()}/claims.csv`;
  t.match(
    await venue.sealstone(`perp losses ${fromHeight} ${toHeight} BTC-PERP=50000 BTC/USD=50000 --out ${file} --text`),
    /add up to 6999/,
  );
  t.match(await venue.sealstone(`perp contract repay ${market} ${file} --from 0 --text`), /repaid 6999/);
  const equities = await Promise.all([long, debtor].map(async (each) => Math.round((await each.margin.health()).equity)));
  t.same(equities, [6_000, 1_000]);
  const payments = parseClaims(readFileSync(file, "utf8"), file);
  await t.rejects(operator.margin.repay({ market, payments: payments.slice(1) }), /made already/);
  const corrected = [payments[0], { ...payments[1], amount: "5" }];
  await t.rejects(operator.margin.repay({ market, payments: corrected }), /was repaid [\d.]+ .*before.*--allow-repaid/);
  const edited = await operator.margin.repay({ market, payments: corrected, allowRepaid: true });
  t.match({ ...edited, total: Number(edited.total) }, { total: 5, skipped: 1 }, "an edited file pays only its new row");
  writeFileSync(file, `owner,subaccount,amount\n${payments[1].owner},${payments[1].subaccount},7\n`);
  t.match(await venue.sealstone(`perp contract repay ${market} ${file} --allow-repaid --from 0 --text`), /repaid 7/);
});

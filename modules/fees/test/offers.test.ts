/** The advice of a node, and what the SDK offers. */

import t from "tap";
import { offerFor } from "../../../client/fees.ts";
import { followOffers } from "../../../client/offers.ts";
import { operation } from "../../../test/ledger/ledger_fixture.ts";
import { pricesAhead } from "../../../types/fees/prices.ts";
import { OPERATION_KINDS } from "../../../types/transactions/transaction.ts";
import { FeeFixture, PAY } from "./fee_fixture.ts";

const pricesOf = (transaction) => ({ transaction, gas: 3, sealed: 0, blob: 0 });
const QUOTE = { floors: pricesOf(10), prices: pricesOf(40), advised: pricesOf(80), advisedSealed: pricesOf(50), weights: [] };
const { genesis } = new FeeFixture({ transactionTarget: 10 });
const offer = (request, quote = {}) => offerFor({ genesis, quote: { ...QUOTE, ...quote }, operations: PAY, kind: "open", ...request });

t.test("FE10: the advice is the price that the chain has after 4 s of the expected use", async (t) => {
  const fixture = new FeeFixture({ transactionTarget: 10 });
  fixture.burst(60);
  const ahead = (use) => pricesAhead(fixture.tariff, { usePerSecond: { ...pricesOf(use), gas: 0 }, aheadMs: 4_000 }).transaction;
  t.equal(ahead(0), 20, "never below the present price");
  const advised = ahead(30);
  fixture.burst(120);
  fixture.execute([], { afterMs: 4_000 });
  t.same([advised, fixture.tariff.prices.transaction], [80, 80]);
});

t.test("FE16: the offer follows the advice, and never passes the cap", async (t) => {
  const heavy = { weights: [{ kind: PAY[0].kind, module: 0, operation: 0, gas: 20_000 }] };
  const rows = [
    ["advised", offer({}), 83n],
    ["sealed, while prices rise", offer({ kind: "sealed", slots: 3 }), 69n],
    ["sealed, at high prices without a proof", offer({ kind: "sealed", slots: 3 }, { prices: pricesOf(100) }), "feeAboveCap"],
    ["sealed, with a proof", offer({ kind: "sealed", slots: 3, provenPrices: pricesOf(90) }, { prices: pricesOf(100) }), 109n],
    [
      "sealed, far above the proof",
      offer({ kind: "sealed", slots: 3, provenPrices: pricesOf(90) }, { advised: pricesOf(9_999) }),
      4n * 100n,
    ],
    ["sealed, at steady prices", offer({ kind: "sealed", slots: 3 }, { advised: pricesOf(50) }), 59n],
    ["urgent", offer({ kind: "urgent" }), 13n],
    ["fixed fees", offer({ quote: undefined }), 13n],
    ["a cap below the advice", offer({ feeCap: "0.50" }), 50n],
    ["a cap below the prices", offer({ feeCap: 42n }), "feeAboveCap"],
    ["a fee above the cap", offer({ fee: 51n, feeCap: 50n }), "feeAboveCap"],
    ["a cap after a refusal", offer({ refused: 83n, feeCap: 100n }), 100n],
    ["a node that advises too much", offer({}, { advised: pricesOf(2 ** 50) }), 1_024n * 13n],
    ["a node that claims high prices", offer({}, { prices: pricesOf(2 ** 50) }), "feeAboveCap"],
    ["more gas than the cap allows for", offer({}, heavy), "feeAboveCap"],
    ["the same, declared for an urgent call", offer({ declaredGas: 20_000 }, heavy), 60_080n],
    ["sealed, with false advice", offer({ kind: "sealed" }, { advisedSealed: pricesOf(2 ** 50) }), 4n * 14n],
    ["sealed, with a false weight", offer({ declaredGas: 20_000, kind: "sealed" }, heavy), "feeAboveCap"],
    ["sealed, with gas of the caller's", offer({ addedGas: 20_000, kind: "sealed" }, heavy), 60_060n],
    ["a poor sender", offer({ available: 200n }), 50n],
    ...["", "-1", "0.001", "ten", 5].map((feeCap) => [`the cap ${JSON.stringify(feeCap)}`, offer({ feeCap }), "badFee"]),
  ];
  for (const [what, actual, expected] of rows) t.equal(actual, expected, what);
});

t.test("FE16, X28: a padded sealed fee does not show the weights of its content", async (t) => {
  const weights = [{ kind: OPERATION_KINDS.transfer, module: 0, operation: 0, gas: 5 }];
  const fees = (isPadded) =>
    [PAY, [operation("openAccount")]].map((operations) => offer({ kind: "sealed", slots: 3, isPadded, operations }, { weights }));
  t.same(fees(true), [105n, 105n]);
  t.same(fees(false), [75n, 69n]);
});

t.test("FE17: a transaction is signed again after feeTooLow, and an earlier version that runs after all is reported", async (t) => {
  const fixture = new FeeFixture();
  const versions = [fixture.open(13), fixture.open(26)];
  const tooLow = { code: "feeTooLow", canRetry: false, advice: "" };
  const executed = { type: "executed", height: 5, code: 0, operationCodes: [0] };
  let [raises, submissions] = [0, 0];
  const via = {
    submit: async () =>
      submissions++ === 0 ? { ok: true, value: {} } : { ok: false, failure: { type: "refused", httpStatus: 422, ...tooLow } },
    transaction: async (hash) => ({
      ok: true,
      value: raises > 0 && hash === versions[0].hash ? executed : { type: "unknown", executedHeight: 4, dropped: tooLow },
    }),
  };
  const offers = { transaction: versions[0], viaOf: () => via, raise: async () => versions[++raises] };
  const followed = await followOffers(offers, { deadlineMs: 60_000, pauseMsMin: 1, pauseMsMax: 1 });
  t.same([followed.result.type, followed.transaction.hash, raises], ["executed", versions[0].hash, 1]);
});

t.test("FE17: a version that a gateway refused, and that one of its nodes ran, is not reported as never happening", async (t) => {
  const fixture = new FeeFixture();
  const versions = [fixture.open(13), fixture.open(26)];
  const executed = { type: "executed", height: 5, code: 0, operationCodes: [0] };
  for (const taken of ["nonceConflict", "nonceReplayed"]) {
    const via = {
      submit: async (bytes) => {
        const code = bytes === versions[0].bytes ? "feeTooLow" : taken;
        return { ok: false, failure: { type: "refused", httpStatus: 400, code, canRetry: false } };
      },
      transaction: async (hash) => ({ ok: true, value: hash === versions[0].hash ? executed : { type: "unknown", executedHeight: 5 } }),
    };
    const offers = { transaction: versions[0], viaOf: () => via, raise: async () => versions[1] };
    const { result, transaction, earlier } = await followOffers(offers, { deadlineMs: 60_000, pauseMsMin: 1, pauseMsMax: 1 });
    t.same([result.type, transaction.hash, earlier.map(({ hash }) => hash)], ["executed", versions[0].hash, [versions[1].hash]]);
  }
});

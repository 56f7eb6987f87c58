/** How the explorer words transactions. The operations go through the node's own JSON, as on the page. */

import t from "tap";
import { REASONS, reasonOf, resultText } from "../../../client/dashboard/explorer/reasons.ts";
import { detailsOf } from "../../../client/dashboard/explorer/responses.ts";
import { linesOf, wordingOf } from "../../../client/dashboard/explorer/wording.ts";
import { unitsOf } from "../../../client/dashboard/units.ts";
import { deposit, openAccount, pend, placeOrder, transfer } from "../../../client/index.ts";
import { encodeOperations } from "../../../client/modules/transactions.ts";
import { application as names } from "../../../examples/names.ts";
import { catalogOf } from "../../../exchange/client/catalog.ts";
import { marketWordingOf } from "../../../exchange/client/dashboard/explorer/market_wording.ts";
import { MODULES } from "../../../modules/index.ts";
import { encodeMarketOperation, MARKET_OPERATION_KINDS } from "../../../types/markets/market_operation.ts";
import { transactionContents } from "../../../types/rpc/transactions.ts";
import { shownOperations } from "../../../types/transactions/operation_json.ts";
import { createCodeNames, OPERATION_CODES, TRANSACTION_CODES } from "../../../types/transactions/result_codes.ts";
import { OPERATION_KINDS } from "../../../types/transactions/transaction.ts";
import { CATALOG } from "./catalog.ts";

const [PAYER, PAYEE] = ["aa".repeat(32), "bb".repeat(32)];
const { payeeNotFound, insufficientFunds, linkedOperationFailed } = OPERATION_CODES;
const units = unitsOf(CATALOG, [(operation) => marketWordingOf(operation, CATALOG)]);
const nameOf = createCodeNames(MODULES.map(({ api }) => api));
const pay = (amount) => transfer({ to: PAYEE, asset: 1, amount });
const open = openAccount({ account: PAYEE, asset: 1 });

/** Without `codes`, no operation ran. */
function executed(slots, codes, code = codes.every((each) => each === 0) ? 0 : TRANSACTION_CODES.operationsFailed) {
  const operations = [...shownOperations(slots, [names])].map(({ position, fields }) => {
    const own = codes[position] ?? null;
    return { position, ...fields, code: own, codeName: own === null ? null : nameOf(own) };
  });
  const place = { height: 5, index: 0, timeMs: 1, hash: "cc".repeat(32), lane: "open", sender: PAYER };
  return detailsOf(transactionContents.write({ ...place, code, codeName: nameOf(code), operations, operationCount: slots.length }));
}

const textsOf = (transaction, account) => linesOf(transaction, account, units).lines.map(({ text }) => text);

t.test("linesOf: a payment, as its payer and its payee see it", async (t) => {
  const cases = [
    ["paid", [pay(500n)], [0], ["Paid 0.000500 USD"], ["Received 0.000500 USD"]],
    ["opened and paid", [open, pay(500n)], [0, 0], ["Paid 0.000500 USD"], ["Received 0.000500 USD"]],
    ["only opened", [open], [0], ["Opened an account in USD"], ["Account opened in USD"]],
    ["no account", [pay(500n)], [payeeNotFound], ["Failed: payee has no account"]],
    ["linked", [open, pay(500n)], [linkedOperationFailed, insufficientFunds], ["Failed: insufficient funds"]],
    ["opened, not paid", [open, pay(500n)], [0, insufficientFunds], ["Failed: insufficient funds"]],
    [
      "one of two",
      [pay(1n), pay(2n)],
      [0, insufficientFunds],
      ["Paid 0.000001 USD", "Failed: insufficient funds"],
      ["Received 0.000001 USD", "Failed: insufficient funds"],
    ],
    [
      "pending",
      [pend({ to: PAYEE, asset: 1, amount: 500n, timeToLiveMs: 0 })],
      [0],
      ["Reserved 0.000500 USD in a pending transfer"],
      ["Pending: 0.000500 USD, not received until it is posted"],
    ],
  ];
  for (const [name, slots, codes, ofPayer, ofPayee = ofPayer] of cases) {
    t.strictSame(textsOf(executed(slots, codes), PAYER), ofPayer, name);
    t.strictSame(textsOf(executed(slots, codes), PAYEE), ofPayee, name);
  }
  const [failed] = linesOf(executed([pay(500n)], [payeeNotFound]), PAYEE, units).lines;
  t.equal(failed.detail, "Payment of 0.000500 USD from aaaaaaaa…aaaaaa");
});

t.test("linesOf: a failure is shown wherever it stands, and only to those whom it concerns", async (t) => {
  const many = linesOf(executed([1n, 2n, 3n, 4n, 5n].map(pay), [0, 0, 0, 0, insufficientFunds]), PAYER, units);
  t.match(many, { lines: [{ text: /^Paid/ }, { text: /^Paid/ }, { text: "Failed: insufficient funds" }], more: 2 });
  // The node leaves out the operations after the 64th, and those that do not name the account.
  const partial = executed([pay(1n)], [0], TRANSACTION_CODES.operationsFailed);
  t.strictSame(textsOf(partial, PAYER), ["Paid 0.000001 USD", "Failed: an operation failed"]);
  t.strictSame(textsOf(partial, PAYEE), ["Received 0.000001 USD"]);
  t.strictSame(textsOf(executed([pay(1n)], [linkedOperationFailed]), PAYEE), ["Failed: a linked operation failed"]);
  const unread = { ...executed([], [], TRANSACTION_CODES.badBody), operations: undefined };
  t.strictSame(textsOf(unread, PAYER), ["Failed: it could not be decrypted"]);
});

t.test("linesOf: no kind of operation is worded as done if it failed or did not run", async (t) => {
  const numbers = { subaccount: 0, asset: 1, grains: 5, market: 1, price: 9_943, size: 2, tillMs: 0, id: 7, openSize: 0, height: 9 };
  const quote = { layer: 0, bid: 1, bidSize: 1, ask: 2, askSize: 1, number: 1 };
  const terms = { grainDigits: 0, unit: 1, base: 2, quote: 1, lot: 1, tickValue: 1, state: "open" };
  const choices = { key: PAYEE, owner: PAYEE, rights: "trade", side: "buy", mode: "limit", sides: "both" };
  const kinds = [
    ...Object.values(OPERATION_KINDS).map((kind) => [{ ...pay(5n), kind }]),
    ...Object.keys(MARKET_OPERATION_KINDS).map((type) => [encodeMarketOperation({ type, ...numbers, ...quote, ...terms, ...choices })]),
  ];
  const declared = encodeOperations([{ api: names, name: "claim", input: { name: "a", url: "b" } }], { isAtomic: true }).slots;
  for (const slots of [...kinds, declared, [{ ...pay(5n), kind: 99 }]]) {
    const [operation] = executed(slots, [0]).operations;
    const { request, done } = wordingOf(operation, units);
    if (kinds.includes(slots)) t.not(request, done, `${operation.kind} has words of its own`);
    t.notMatch(`${request} ${done}`, /undefined|NaN|\b(tick|lot|grain)s?\b/, request);
    const failures = [
      [executed(slots, [insufficientFunds]), "Failed: insufficient funds"],
      [executed(slots, [], TRANSACTION_CODES.insufficientForFee), "Failed: sender cannot pay the fee"],
    ];
    for (const [transaction, text] of failures)
      for (const account of [PAYER, PAYEE]) {
        const [line, ...others] = linesOf(transaction, account, units).lines;
        t.ok(line.isFailure && line.text === text && line.detail.startsWith(request) && others.length === 0, `${request}: ${text}`);
      }
  }
});

t.test("wordingOf: markets have symbols and decimals, and what the catalog lacks is not given any", async (t) => {
  const order = placeOrder({ market: 1, side: "sell", price: 9_943, size: 2_500, id: 7, mode: "postOnly" });
  t.strictSame(textsOf(executed([deposit({ asset: 1, grains: 1_500_000_000 }), order], [0, 0]), PAYER), [
    "Deposited 1,500 USD for trading",
    "Placed an order to sell 2.500 ETH at 99.43 USD (ETH/USD, post-only, id 7)",
  ]);
  t.equal(units.amountText(9, 500n), "500 base units of asset 9");
  const unnamed = catalogOf({ feeAsset: 1, assets: [{ asset: 1, symbol: null, decimals: 2, issuer: PAYER }] }, undefined);
  t.equal(unitsOf(unnamed).amountText(1, 123_456n), "1,234.56 of asset 1");
});

t.test("resultText and reasonOf: the first cause, in words", async (t) => {
  t.equal(resultText(executed([pay(1n)], [0])), "Succeeded");
  t.equal(resultText(executed([open, pay(1n)], [linkedOperationFailed, insufficientFunds])), "Failed: insufficient funds");
  t.equal(resultText(executed([open, pay(1n)], [0, insufficientFunds])), "Partly failed: insufficient funds");
  t.equal(resultText(executed([pay(1n)], [], TRANSACTION_CODES.nonceTooOld)), "Failed: nonce too old");
  t.equal(resultText({ code: 9, codeName: "ok" }), "Failed: code 9", "a node cannot call a failure ok");
  t.equal(reasonOf(128, "constructor"), "constructor", "a module may give its error any name");
  const known = new Set(Array.from({ length: 128 }, (_, code) => nameOf(code)));
  t.strictSame(
    [...REASONS.keys()].filter((name) => !known.has(name)),
    [],
    "every reason belongs to a result code",
  );
});

/** Every reason that the chain or a node can give has a trader's words, unless it is listed here as out of a customer's reach. So a new
 *  code fails this test until somebody has decided which it is. */

import t from "tap";
import { knownWordsOf, MAY_BE_SEEN, UNCONFIRMED, wordsOf } from "../../../client/dashboard/result_words.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import { POOL_REFUSALS, SEALED_REFUSALS } from "../../../engine/mempool/refusals.ts";
import { doneOf, plainDoneOf } from "../../../exchange/client/dashboard/customers/signed_task.ts";
import { custody } from "../../../exchange/modules/custody/api.ts";
import { lending } from "../../../exchange/modules/lending/api.ts";
import { LENDING_WORDS } from "../../../exchange/modules/lending/panel/signing.ts";
import { margin } from "../../../exchange/modules/margin/api.ts";
import { outcomeText } from "../../../exchange/modules/markets/panel/order_words.ts";
import { GONE_REASONS } from "../../../exchange/types/markets/market_event.ts";
import { BAD_SIGNATURE, BUSY, STOPPING } from "../../../node/ingress/refusals.ts";
import { MARKET_CODES } from "../../../types/markets/codes.ts";
import { rekey } from "../../../types/modules/rekey.ts";
import { MODULE_CODES } from "../../../types/modules/result_codes.ts";
import { rent } from "../../../types/rent/rent.ts";
import { OPERATION_CODES, TRANSACTION_CODES } from "../../../types/transactions/result_codes.ts";
import { CATALOG } from "./catalog.ts";

const OUT_OF_REACH = {
  "no cause of a failure": "ok operationsFailed linkedOperationFailed",
  "what the pages never sign": "linkedChainOpen reservedFlag reservedField accountZero sameAccount closesTooEarly keylessSender",
  "pending transfers": `timeToLiveTooLong pendingNotFound notPayerOrPayee onlyPayeeVoids pendingPosted pendingVoided pendingExpired
    exceedsPending pendingTableFull`,
  "issuers and bonds": "tooManyDecimals assetExists assetTableFull issuerAccount notIssuer assetHeld bondTooLow",
  "quotes and takeovers": "quoteCrossed quoteTooOld quoteNumberAhead notOpenToTakeover badShare fundCannotSell",
  "other commands of an owner": "subaccountNotEmpty notEmpty sameSubaccount nothingWaiting stillWaiting nothingOwed",
  "the venue": `termsOutOfRange sameAsset notVenue assetNotRegistered assetAdmitted assetWithoutUnit marketNumberWrong notApproved notGuardian
    feedNotFound contractExists badListing badTerms notHalted badLastDay alreadySegregated repaymentTooHigh badTick badPrice alreadyRepaid`,
  "witnesses and repairs": `notWitness badEntries reportAhead logMismatch nothingNew staleRound creditsStopped mayNotStop notStopped noReserve
    noRepair staleList wrongStep deficitLeft reportEarly noLists nothingWithheld`,
  evictions: "badAccounts nothingToEvict archiveFull",
};
const unreachable = Object.values(OUT_OF_REACH).flatMap((names) => names.split(/\s+/));

const refusals = [...Object.values(POOL_REFUSALS), ...Object.values(SEALED_REFUSALS), BUSY, STOPPING, BAD_SIGNATURE];
const tables = [
  OPERATION_CODES,
  TRANSACTION_CODES,
  MODULE_CODES,
  MARKET_CODES,
  ...[margin, custody, rekey, rent].map(({ errors }) => errors),
];
const NAMES = [...tables.flatMap(Object.keys), ...refusals.map(({ code }) => code)];

const JARGON = /\b(nonces?|grains?|ticks?|lots?|gas|bytes|operations?|agents?|seal\w*|blocks?|nodes?|codes?)\b|[a-z][A-Z]|`/;
/** What happened, and then what to do. */
const isForTraders = (text = "") => /^[A-Z].+\. [A-Z].+\.$/.test(text) && !JARGON.test(text);

t.test("LG14: each code that a customer can meet has a trader's words", async (t) => {
  const lacking = (names, own) => names.filter((name) => !unreachable.includes(name) && !isForTraders(knownWordsOf(name, own)));
  t.same(lacking(NAMES), []);
  t.same(lacking(Object.keys(lending.errors), LENDING_WORDS), []);
  t.same(
    unreachable.filter((name) => !NAMES.includes(name)),
    [],
    "the exceptions exist",
  );
  const ended = (why) => outcomeText(CATALOG.markets[0], { filledSize: 0, openSize: 1, why }, 9_900);
  t.same(
    Object.keys(GONE_REASONS).filter((why) => !isForTraders(ended(why))),
    ["cancelled"],
  );
  t.match(ended("unfilled"), "no match at 99.00 or better");
});

t.test("LG14: no kind of failure shows the node's advice", async (t) => {
  const advice = "Sign again with an unused nonce.";
  const describe = (details) => doneOf(Promise.reject(new ClientError(advice, { ...details, advice })));
  const executed = (reason, results) => ({ type: "executed", reason, receipt: { results } });
  const cases = [
    [executed("marketClosed", ["linkedOperationFailed", "marketClosed"]), wordsOf("marketClosed")],
    [executed("orderNotFound", ["ok", "orderNotFound"]), `Only a part was done. ${wordsOf("orderNotFound")}`],
    [executed("blockFull", []), wordsOf("blockFull")],
    ...["poolFull", "unanswered", "expired"].map((reason) => [{ type: "unfinished", reason }, wordsOf(reason)]),
    [{ type: "unfinished", reason: "feeTooLow", mayBePublic: true }, `${wordsOf("feeTooLow")} ${MAY_BE_SEEN}`],
    [{ type: "notSent", reason: "generating" }, wordsOf("generating")],
    [{ type: "unfinished", reason: "deadline", mayHappenUntil: 9 }, UNCONFIRMED],
  ];
  for (const [details, text] of cases) t.same(await describe(details), { isDone: false, text });
  const lacking = new ClientError(advice, { ...executed("fundsTooLow", []), advice, mayBePublic: true });
  t.equal((await plainDoneOf(Promise.reject(lacking))).text, wordsOf("fundsTooLow"), "nobody can trade ahead of a transfer");
  t.equal((await describe(executed("noRight", []))).isKeyUnfit, true);
  t.match((await describe(executed("someNewCode", []))).text, /support the reason "some new code"\.$/);
  const refused = new ClientError(advice, { type: "executed", reason: "accountOwes", advice });
  t.same(await doneOf(Promise.reject(refused)), { isDone: false, text: wordsOf("accountOwes") });
});

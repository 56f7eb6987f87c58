/** X19: one row for each result code of the markets, with the smallest set-up that produces it. Whatever has another code than ok leaves the state as it was. */

import t from "tap";
import { ALICE, account, BOB, CAROL, FEE_ASSET, ISSUER, operation } from "../../../../test/ledger/ledger_fixture.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { MARKET_CODE_DESCRIPTIONS, MARKET_CODES, type MarketCodeName } from "../../../../types/markets/codes.ts";
import type { MarketOperation } from "../../../../types/markets/market_operation.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import type { MarketLimits } from "../limits.ts";
import {
  CASH,
  COIN,
  cancel,
  cancelAll,
  DAVE,
  GRAINS,
  linked,
  MARKET,
  MarketFixture,
  order,
  type Plan,
  quote,
  rests,
  takes,
  VENUE,
} from "./market_fixture.ts";

interface Row {
  readonly code: MarketCodeName;
  readonly when: string;
  /** Blocks of one transaction that must succeed first. */
  readonly before?: readonly Plan[];
  readonly sender?: AccountId;
  /** The last one is checked. */
  readonly operations: readonly (MarketOperation | ReturnType<typeof linked>)[];
  readonly limits?: Partial<MarketLimits>;
}

const open: MarketOperation = { type: "subaccountOpen", subaccount: 1 };
const close: MarketOperation = { type: "subaccountClose", subaccount: 0 };
const deposit = (grains: number, asset = CASH): MarketOperation => ({ type: "deposit", subaccount: 0, asset, grains });
const withdraw = (grains: number, asset = CASH): MarketOperation => ({ type: "withdraw", subaccount: 0, asset, grains });
const serve = (owner: AccountId): MarketOperation => ({ type: "agentServe", subaccount: 0, owner });
const allow = (key: AccountId, fields: Partial<Extract<MarketOperation, { type: "agentSet" }>> = {}): MarketOperation => ({
  type: "agentSet",
  subaccount: 0,
  market: ALL_MARKETS,
  key,
  rights: "trade",
  tillMs: 0,
  ...fields,
});
const admit = (asset: number, fields: Partial<Extract<MarketOperation, { type: "assetAdmit" }>> = {}): MarketOperation => ({
  type: "assetAdmit",
  asset,
  grainDigits: 0,
  unit: 1,
  ...fields,
});
const market = (fields: Partial<Extract<MarketOperation, { type: "marketOpen" }>> = {}): MarketOperation => ({
  type: "marketOpen",
  market: 2,
  base: COIN,
  quote: CASH,
  lot: 1,
  tickValue: 1,
  ...fields,
});
const state = (name: "open" | "noTakers" | "cancelsOnly"): MarketOperation => ({ type: "marketSet", market: MARKET, state: name });
const bid = rests(1, "buy", 100, 20);
const newcomer = account("newcomer");

const ROWS: readonly Row[] = [
  { code: "optionUnknown", when: "a quote names layer 16", operations: [quote(10, 200, 20, 200, { layer: 16 })] },
  { code: "integerTooLarge", when: "an order's id is 2^52", operations: [order(2 ** 52, "buy", 100, 20)] },
  { code: "integerTooLarge", when: "an order of the id 2^52 is to be cancelled", operations: [cancel(2 ** 52)] },
  { code: "priceOutOfRange", when: "a price is 0", operations: [order(1, "buy", 0, 20)] },
  { code: "priceOutOfRange", when: "an ask is 2^30", operations: [quote(10, 200, 2 ** 30, 200)] },
  { code: "sizeZero", when: "an order is for nothing", operations: [order(1, "buy", 100, 0)] },
  { code: "sizeZero", when: "nothing is deposited", operations: [deposit(0)] },
  { code: "quoteCrossed", when: "a quote buys as high as it sells", operations: [quote(20, 200, 20, 200)] },
  { code: "endPassed", when: "an order's time is over", operations: [order(1, "buy", 100, 20, { tillMs: 5 })] },
  { code: "endPassed", when: "the height of silence has passed", operations: [{ type: "cancelAfter", subaccount: 0, height: 1 }] },
  { code: "termsOutOfRange", when: "a lot is 0", sender: VENUE, operations: [market({ lot: 0 })] },
  { code: "termsOutOfRange", when: "a grain has 39 digits", sender: VENUE, operations: [admit(FEE_ASSET, { grainDigits: 39 })] },
  { code: "termsOutOfRange", when: "a unit has too many grains", sender: VENUE, operations: [admit(FEE_ASSET, { unit: 2 ** 30 })] },
  { code: "sameAsset", when: "an asset is traded for itself", sender: VENUE, operations: [market({ base: CASH })] },
  { code: "notVenue", when: "a trader opens a market", operations: [market()] },
  { code: "assetNotRegistered", when: "the ledger has no such asset", sender: VENUE, operations: [admit(99)] },
  { code: "assetAdmitted", when: "it is admitted again", sender: VENUE, operations: [admit(CASH)] },
  { code: "assetNotAdmitted", when: "another asset is deposited", operations: [deposit(1, FEE_ASSET)] },
  { code: "assetWithoutUnit", when: "prices would be in COIN", sender: VENUE, operations: [market({ base: CASH, quote: COIN })] },
  { code: "marketNumberWrong", when: "a number is left out", sender: VENUE, operations: [market({ market: 3 })] },
  { code: "marketNotFound", when: "an order names market 0", operations: [order(1, "buy", 100, 20, { market: 0 })] },
  { code: "subaccountExists", when: "it is opened twice", operations: [{ type: "subaccountOpen", subaccount: 0 }] },
  { code: "subaccountNotFound", when: "an order names another one", operations: [order(1, "buy", 100, 20, { subaccount: 9 })] },
  { code: "notServing", when: "the key has not accepted", operations: [allow(BOB)] },
  { code: "noRight", when: "the owner has given none", before: [[BOB, serve(ALICE)]], sender: BOB, operations: [bid] },
  { code: "marketClosed", when: "it takes cancels only", before: [[VENUE, state("cancelsOnly")]], operations: [bid] },
  { code: "takersRefused", when: "it takes no takers", before: [[VENUE, state("noTakers")]], operations: [order(1, "buy", 100, 20)] },
  { code: "orderNotFound", when: "it was cancelled", operations: [bid, cancel(1), cancel(1)] },
  { code: "orderExists", when: "an open order has the id", operations: [bid, bid] },
  { code: "openSizeDiffers", when: "more is open", operations: [bid, cancel(1, 19)] },
  {
    code: "quoteTooOld",
    when: "a later number was used",
    operations: [quote(0, 0, 0, 0, { number: 5 }), quote(10, 200, 20, 200, { number: 4 })],
  },
  { code: "orderTooSmall", when: "it is worth 99 grains", operations: [order(1, "buy", 11, 9)] },
  { code: "orderTooLarge", when: "it would pay 2^52 grains", operations: [order(1, "buy", 2 ** 29, 2 ** 23)] },
  { code: "subaccountNotEmpty", when: "it has money", operations: [close] },
  {
    code: "subaccountNotEmpty",
    when: "it is the one that takes the fees",
    sender: VENUE,
    operations: [withdraw(GRAINS), withdraw(GRAINS, COIN), close],
  },
  {
    code: "accountNotOpen",
    when: "the ledger has no account for it",
    before: [
      [ISSUER, operation("transfer", { asset: FEE_ASSET, account: BOB, amount: 1n })],
      [ALICE, operation("openAccount", { asset: FEE_ASSET, account: newcomer })],
      [ISSUER, operation("transfer", { asset: FEE_ASSET, account: newcomer, amount: 10_000n })],
      [newcomer, { type: "subaccountOpen", subaccount: 0 }],
    ],
    sender: newcomer,
    operations: [deposit(1)],
  },
  { code: "fundsTooLow", when: "the ledger's account has less", operations: [deposit(10 ** 12)] },
  { code: "freeTooLow", when: "an order needs more", operations: [order(1, "buy", 100, GRAINS / 100)] },
  { code: "freeTooLow", when: "more is withdrawn than is free", operations: [bid, withdraw(GRAINS)] },
  {
    code: "balanceOverflow",
    when: "an issuer deposits 2^128",
    before: [
      [VENUE, admit(FEE_ASSET, { grainDigits: 30 })],
      [ISSUER, { type: "subaccountOpen", subaccount: 0 }],
    ],
    sender: ISSUER,
    operations: [deposit(2 ** 50, FEE_ASSET)],
  },
  {
    code: "marketsHoldTooMuch",
    when: "2^52 grains are deposited",
    before: [[ISSUER, { type: "subaccountOpen", subaccount: 0 }]],
    sender: ISSUER,
    operations: [deposit(2 ** 52)],
  },
  {
    code: "tooManyOrders",
    when: "three of two",
    limits: { subaccountOrdersMax: 2 },
    operations: [bid, { ...bid, id: 2 }, { ...bid, id: 3 }],
  },
  {
    code: "tooManyAgents",
    when: "two of one",
    limits: { subaccountAgentsMax: 1 },
    before: [
      [BOB, serve(ALICE)],
      [CAROL, serve(ALICE)],
    ],
    operations: [allow(BOB), allow(CAROL)],
  },
  { code: "noRoom", when: "no more subaccounts fit", limits: { subaccountsMax: 5 }, operations: [open] },
  { code: "noRoom", when: "no more orders fit", limits: { ordersMax: 1 }, operations: [bid, { ...bid, id: 2 }] },
  {
    code: "cancelTooCostly",
    when: "it leaves orders again and again",
    limits: { subaccountScansMax: 2 },
    operations: [bid, ...Array<MarketOperation>(3).fill(cancelAll({ sides: "sell" }))],
  },
  {
    code: "cancelTooCostly",
    when: "too much would be taken back",
    limits: { blockScansMax: 0 },
    operations: [bid, linked(cancelAll()), withdraw(1)],
  },
  {
    code: "quoteNumberAhead",
    when: "a quote has the highest number",
    operations: [quote(100, 20, 101, 20, { number: 2 ** 53 - 1 })],
    limits: { versionFirst: 2 },
  },
  {
    code: "orderAboveLimit",
    when: "an order is worth more than its owner allows",
    before: [[ALICE, { type: "orderLimitSet", subaccount: 0, units: 199 }]],
    operations: [bid],
    limits: { versionFirst: 2 },
  },
];

t.test("X19: every code of the markets has a row, and a meaning", async (t) => {
  // Only a listener brings the first three of these about (X120). exchange/modules/guards/test shows each, and exchange/modules/shards/test the last.
  const shown = new Set([
    ...ROWS.map(({ code }) => code),
    "subaccountPaused",
    "withdrawalLimit",
    "sealedOnly",
    "otherShard",
    "otherProduct",
  ]);
  t.strictSame(
    Object.keys(MARKET_CODES).filter((name) => !shown.has(name as MarketCodeName)),
    [],
  );
  t.strictSame(Object.keys(MARKET_CODE_DESCRIPTIONS), Object.keys(MARKET_CODES));
});

t.test("X19: codes: each comes about as its row says", async (t) => {
  for (const { code, when, before = [], sender = ALICE, operations, limits = {} } of ROWS) {
    const fixture = new MarketFixture({ revision: 0, limits }).open();
    for (const plan of before) fixture.mustRun({ open: [plan] });
    const { codes } = fixture.run({ open: [[sender, ...operations]] });
    t.equal(
      codes[0]?.findLast((name) => name !== "linkedOperationFailed"),
      code,
      `${code}: ${when}`,
    );
  }
});

t.test("X19: codes: of several mistakes the one with the lowest number is named", async (t) => {
  const fixture = new MarketFixture().open();
  fixture.mustRun({ open: [[ALICE, bid]] });
  const wrong = order(2 ** 52, "buy", 0, 0, { market: 9, subaccount: 9 });
  const mended = [{ id: 1 }, { price: 2 ** 29 }, { size: 2 ** 23 }, { market: MARKET }, { subaccount: 0 }, { id: 2 }, { size: 2 ** 22 }];
  const steps = [wrong, ...mended.map((_, index) => Object.assign({}, wrong, ...mended.slice(0, index + 1)) as MarketOperation)];
  const { codes } = fixture.run({ open: [[ALICE, ...steps]] });
  t.strictSame(codes[0], [
    "integerTooLarge",
    "priceOutOfRange",
    "sizeZero",
    "marketNotFound",
    "subaccountNotFound",
    "orderExists",
    "orderTooLarge",
    "freeTooLow",
  ]);
});

t.test("X19: fields that a kind does not use are refused where they are not zero", async (t) => {
  const fixture = new MarketFixture().open();
  const plain = linked(takes(1, "buy", 100, 20));
  const { codes } = fixture.run({
    open: [
      [ALICE, { ...plain, flags: 0, amount: 1n }],
      [ALICE, { ...plain, flags: 2 }],
      [DAVE, { ...linked(state("open")), flags: 0, index: 1 }],
    ],
  });
  t.strictSame(codes.flat(), ["reservedField", "reservedFlag", "reservedField"]);
});

/** Planted bugs of settlement. The module's tests must find each. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const RULES = { class: "settlement", test: "modules/settlement/test/rules.test.ts" } as const;
const OFFERS = { ...RULES, file: "modules/settlement/state/offers.ts" } as const;
const DIVIDENDS = { ...RULES, file: "modules/settlement/state/dividends.ts" } as const;
const HOLDERS = { ...RULES, file: "modules/settlement/state/holders.ts" } as const;
const MARKETS = { ...RULES, file: "modules/markets/state/holders.ts" } as const;

export const MUTANTS: readonly Mutant[] = [
  {
    ...OFFERS,
    name: "stranger-accepts-offer",
    rule: "X51",
    find: 'if (taker !== sender.id) return "notTaker";',
    replace: "",
    what: "Anybody can accept an offer.",
  },
  {
    ...OFFERS,
    name: "accepts-other-price",
    rule: "X51",
    find: " || wantAmount !== input.wantAmount",
    replace: "",
    what: "An acceptance pays another amount than it names.",
  },
  {
    ...OFFERS,
    name: "maker-withdraws-offer",
    rule: "X51",
    find: "!isTaker && isFirm(context, found)",
    replace: "false",
    what: "The maker takes back a firm offer.",
  },
  {
    ...OFFERS,
    name: "closed-account-defeats-acceptance",
    rule: "X116",
    find: "else owe(context, toMaker, deposit);",
    replace: "else bank.pay({ ...toMaker, to: maker });",
    what: "A maker escapes its offer by closing an account.",
  },
  {
    ...OFFERS,
    name: "debt-frees-deposit",
    rule: "X116",
    find: "else owe(context, toMaker, deposit);",
    replace: "else owe(context, toMaker, 0n);",
    what: "The deposit of an offer that leaves a debt is lost.",
  },
  {
    ...OFFERS,
    name: "offer-outlives-record",
    rule: "X117",
    find: "[giveAsset, wantAsset].every(",
    replace: "[giveAsset].every(",
    what: "A bid can be hit with shares whose dividend the seller has kept.",
  },
  {
    ...DIVIDENDS,
    name: "tiny-dividend-ends-orders",
    rule: "X117",
    find: "if (ofLot >= ofTick)",
    replace: "if (ofLot >= 0n)",
    what: "A dividend of less than a tick ends everybody's orders.",
  },
  {
    ...DIVIDENDS,
    name: "anybody-pays-dividend",
    rule: "X53",
    find: "bank.issuerOf(asset) !== context.sender.id",
    replace: "false",
    what: "A stranger can set an asset's record time.",
  },
  {
    ...DIVIDENDS,
    name: "dividend-without-notice",
    rule: "X53",
    find: "Math.max(1, 1_000 * parameters.noticeSeconds)",
    replace: "1",
    what: "A record time needs no notice.",
  },
  {
    ...DIVIDENDS,
    name: "note-overwritten",
    rule: "X118",
    find: " && !tables.notes.has({ asset, slot }))",
    replace: ")",
    what: "A holding's second change replaces what it had at the record.",
  },
  {
    ...DIVIDENDS,
    name: "paid-holding-noted",
    rule: "X118",
    find: "slot >= cursor && ",
    replace: "",
    what: "A holding that changes after its turn is paid twice.",
  },
  {
    ...DIVIDENDS,
    name: "record-block-unmarked",
    rule: "X118",
    find: ", ...dueAt(context, timeMs)]",
    replace: "]",
    what: "Holdings that move in the record's block are paid to their new owners.",
  },
  {
    ...HOLDERS,
    name: "offered-shares-unpaid",
    rule: "X119",
    find: "...lockedInOffers(context, asset), ",
    replace: "",
    what: "Shares that lie in an offer earn no dividend.",
  },
  {
    ...DIVIDENDS,
    name: "one-page-of-claims-paid",
    rule: "X119",
    find: "return claims.length < limits.holdingsMax;",
    replace: "return true;",
    what: "A payout ends before all ledger accounts are paid.",
  },
  {
    ...HOLDERS,
    name: "cold-holders-omitted-unasked",
    rule: "X119",
    find: "[COLD_ACCOUNT, ",
    replace: "[",
    what: "An issuer is not told that cold accounts get nothing.",
  },
  {
    ...MARKETS,
    name: "reserved-grains-unheld",
    rule: "X115",
    find: " + holdings.reserved(slot)",
    replace: "",
    what: "Shares that lie in an order earn no dividend.",
  },
];

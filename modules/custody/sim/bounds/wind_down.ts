/** CU137: the first way to end a plan. The owner winds down, and each wallet gets its share of the claims of `computeClaims`. */

import { assert } from "../../../../types/assert.ts";
import { sumOf } from "../../commands/wind_down/amounts.ts";
import { computeClaims } from "../../commands/wind_down/claims.ts";
import type { ClaimLeaf } from "../../crypto/claim_tree.ts";
import { isReserved, positivePartOf, smallerOf } from "../../wire/books.ts";
import { FEE_ASSET } from "../chain.ts";
import { COSTS_MAX, dollarsOf, type Moment } from "./books.ts";
import type { Player } from "./player.ts";
import { HONEST, type Person, THIEVES } from "./steps.ts";
import { CASES } from "./threats.ts";
import { LIMIT, VENUE_WALLET, WALLETS } from "./venue.ts";

/** It changes nothing on either chain. Returns the shortfall. */
export function checkWindDown(player: Player): bigint {
  const { venue, books } = player;
  const { contract } = venue;
  const { leaves, height, count } = draft(player, Number.POSITIVE_INFINITY);
  const total = sumOf(leaves);
  const shortfall = positivePartOf(total - contract.balance);
  const claimsOf = (people: readonly Person[]): bigint => sumOf(leaves.filter(({ to }) => people.some((each) => WALLETS[each] === to)));
  const { theftMax } = books;
  books.require("CU137 shortfall", shortfall <= theftMax, () => `a wind-down lacks ${dollarsOf(shortfall)}, above ${dollarsOf(theftMax)}`);

  for (const person of HONEST) {
    const loss = books.gainOf([person], height) - books.takenBy([person]) - claimsOf([person]);
    const isWithin = loss <= books.atRiskOf([person]) + COSTS_MAX;
    books.require("CU137 customer", isWithin, () => `a wind-down costs ${person} ${dollarsOf(loss)} beside its share of the shortfall`);
    if (books.gainOf([person]) > books.gainOf([person], height)) books.cases.add(CASES.honestGain);
  }

  // Only thieves put money where no owner is known.
  const claimed = claimsOf(THIEVES) + sumOf(leaves.filter(({ account }) => isReserved(account)));
  const loot = books.takenBy(THIEVES) + (claimed * smallerOf(contract.balance, total)) / total - books.gainOf(THIEVES, height);
  const lootMax = theftMax + books.atRiskOf(HONEST) + books.covers + 4n * COSTS_MAX;
  books.require("CU137 thieves", loot <= lootMax, () => `a wind-down leaves the thieves ${dollarsOf(loot)}, above ${dollarsOf(lootMax)}`);

  if (height < venue.chain.ledger.height) books.cases.add(CASES.earlierBlock);
  if (shortfall > 0n && 10n * shortfall >= 9n * theftMax) books.cases.add(CASES.nearBound);
  if (books.forged > 3n * LIMIT) books.cases.add(CASES.recycled);
  const unseen = contract.log.slice(count).filter(({ kind, address }) => kind === "payment" && address === WALLETS.thief);
  if (sumOf(unseen) > 3n * LIMIT) books.cases.add(CASES.unseen);
  return shortfall;
}

/** As the manual says: from the last block whose log and credits are true, or from an earlier one if the command asks for that. */
function draft(player: Player, belowHeight: number): Moment & { readonly leaves: readonly ClaimLeaf[] } {
  const { venue, books } = player;
  const { chain, contract } = venue;
  const moment = books.moments.findLast((each) => each.height < belowHeight && books.isTrue(each) && !each.hasFalseCredits);
  assert(moment !== undefined, "the first state is true");
  const { height, count } = moment;
  const { leaves, unbounded } = computeClaims(height === chain.ledger.height ? chain.ledger : chain.ledgerAt(height), {
    asset: FEE_ASSET,
    entries: contract.log.slice(count),
    laterWithdrawals: books.withdrawals.filter((each) => each.height > height),
    trustee: VENUE_WALLET,
    unpayable: [venue.first.contract],
    dailyLimit: contract.dailyLimit,
  });
  return unbounded === undefined ? { ...moment, leaves } : draft(player, Math.min(height, unbounded.height ?? height));
}

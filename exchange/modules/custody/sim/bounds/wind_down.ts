/** CU137: the first way to end a plan. The owner winds down, and each wallet gets its share of the claims of `computeClaims`. */

import { assert } from "../../../../../types/assert.ts";
import { sumOf } from "../../commands/wind_down/amounts.ts";
import { BlockSearch, type ChoiceFacts, findRefusal } from "../../commands/wind_down/block_choice.ts";
import { computeClaims } from "../../commands/wind_down/claims.ts";
import { isReserved, positivePartOf, smallerOf } from "../../wire/books.ts";
import { FEE_ASSET } from "../chain.ts";
import { stateOf } from "../reads.ts";
import { COSTS_MAX, dollarsOf } from "./books.ts";
import type { Player } from "./player.ts";
import { HONEST, type Person, THIEVES } from "./steps.ts";
import { CASES } from "./threats.ts";
import { LIMIT, VENUE_WALLET, WALLETS } from "./venue.ts";

/** It changes nothing on either chain. Returns the shortfall. */
export function checkWindDown(player: Player): bigint {
  const { venue, books } = player;
  const { contract } = venue;
  const { leaves, height, count } = draft(player);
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

function draft({ venue, books }: Player) {
  const { contract } = venue;
  const facts: ChoiceFacts = { asset: FEE_ASSET, dailyLimit: contract.dailyLimit, isTrue: (head) => books.isTrue(head) };
  const ledger = usableLedgerOf(venue, facts);
  const { height } = ledger;
  const count = stateOf(ledger)?.count ?? 0;
  const { leaves } = computeClaims(ledger, {
    ...facts,
    entries: contract.log.slice(count),
    laterWithdrawals: books.withdrawals.filter((each) => each.height > height),
    // Every person has an exit address.
    keyClaims: () => VENUE_WALLET,
    owner: VENUE_WALLET,
    trustee: VENUE_WALLET,
    unpayable: [venue.first.contract],
  });
  return { leaves, height, count };
}

/** The last state, or the one that the command's refusal names. */
function usableLedgerOf({ chain }: Player["venue"], facts: ChoiceFacts) {
  const refusal = findRefusal(chain.ledger, facts);
  if (refusal === undefined) return chain.ledger;
  const search = new BlockSearch(refusal);
  for (;;) {
    const ledger = chain.ledgerAt(search.height, (each) => search.note(each));
    assert(ledger.height === search.height, "the first state is usable");
    if (search.accepts(ledger, facts)) return ledger;
  }
}

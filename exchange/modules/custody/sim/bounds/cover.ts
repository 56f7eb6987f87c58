/** CU138: the second way to end a plan. The venue replaces the keys, repairs and covers. Then everybody leaves, the thieves first. */

import { rowsOf } from "../../../../../chaos/modules/reading.ts";
import { custody } from "../../api.ts";
import { sumOf } from "../../commands/wind_down/amounts.ts";
import { uncoveredOf } from "../../wire/books.ts";
import { DOLLAR } from "../chain.ts";
import { VENUE } from "../fixture.ts";
import { COSTS_MAX, dollarsOf } from "./books.ts";
import { HOUR_MS, type Player } from "./player.ts";
import { lastSharedOf, repairPlanOf } from "./repairs.ts";
import { HONEST, type Person, THIEVES } from "./steps.ts";
import { CASES } from "./threats.ts";
import { ACCOUNTS, VENUE_WALLET, witnessesNamed } from "./venue.ts";

/** The owner raises the limit to this, so that everybody leaves with one withdrawal. */
const NO_LIMIT = 2n ** 90n;
/** For the perpetual's profits, and for redemptions from the lending pool. */
const WAIT_MS = 9 * HOUR_MS;

/** Returns the last cover, or undefined if the module refuses the repair, so that only a wind-down remains. */
export function checkCover(player: Player): bigint | undefined {
  const { venue, books, evm } = player;
  const witnesses = witnessesNamed("new witness", venue.first.witnesses.length);
  evm.replaceWitnesses(witnesses);
  const repair = venue.hasDiverged ? repairPlanOf(venue, lastSharedOf(venue)) : venue.settings.repair;
  // After forged payments, the true limit must hold until their entries are applied.
  const dropped = venue.plan({ ...venue.first, witnesses, repair, ...(books.forged === 0n && { withdrawalMax: NO_LIMIT }) });
  if (dropped !== undefined) {
    const isExpected = books.cases.has(CASES.ownContract) || books.hasFlooded;
    books.require("CU138 repair", isExpected, () => `the venue's plan is dropped: ${dropped.split("\n")[0]}`);
    return undefined;
  }
  evm.report();
  const cover = uncoveredOf(venue.state);
  venue.contract.cover(cover, VENUE_WALLET);
  if (cover > 0n) books.cases.add(CASES.covered);
  // A stolen limit switches the withholding off, and then only the wind-down is bounded.
  const coverMax = books.forged > 0n && books.hasOwnLimit ? cover : books.falseCredits + books.theftMax;
  books.require("CU138 venue", cover <= coverMax, () => `the venue covers ${dollarsOf(cover)}, above ${dollarsOf(coverMax)}`);
  evm.report();
  // Version 2 ends a repair only by a list.
  if (venue.version < 3 && venue.state.isUnderRepair) return cover;
  if (venue.state.isUnderRepair || venue.state.heldCount > 0) venue.reopen();
  evm.sign();
  reimburse(player);
  leave(player);

  for (const person of HONEST) {
    const loss = books.gainOf([person]) - books.takenBy([person]);
    books.require("CU138 customer", loss <= COSTS_MAX, () => `after the venue's cover, ${person} lacks ${dollarsOf(loss)}`);
  }
  const { supply, waiting, unpaid } = venue.state;
  const lacking = supply + waiting + unpaid - books.backingAt(venue.state.count);
  books.require("CU138 rest", lacking <= 0n, () => `after the venue's cover, the contract lacks ${dollarsOf(lacking)}`);
  return cover;
}

/** The venue pays honest senders what was withheld from their deposits. */
function reimburse({ venue, books, evm }: Player): void {
  if (venue.version < 3) return;
  const all = rowsOf(venue.chain.ledger, custody, "withheld");
  for (const person of HONEST) {
    const rows = all.filter(({ account }) => account === ACCOUNTS[person]);
    const withheld = sumOf(rows);
    if (withheld === 0n) continue;
    books.cases.add(CASES.withheld);
    const isWithin = withheld <= books.atRiskOf([person]);
    books.require(
      "CU136 withheld",
      isWithin,
      () => `${dollarsOf(withheld)} are withheld from ${person}, but not for a theft above one limit`,
    );
    venue.contract.deposit(VENUE, withheld, VENUE_WALLET);
    evm.report();
    for (const { entry } of rows) venue.send(VENUE, "reimburse", { entry });
  }
}

function leave(player: Player): void {
  const { venue, evm } = player;
  const { contract } = venue;
  if (venue.settings.withdrawalMax < NO_LIMIT) venue.plan({ withdrawalMax: NO_LIMIT });
  contract.setLimit(NO_LIMIT);
  contract.timeMs += 48 * HOUR_MS;
  if (player.hasToWait) {
    for (const person of HONEST) venue.gather(ACCOUNTS[person]);
    // After a gap, a period ends only after a minute of blocks.
    for (const ms of [WAIT_MS, 25_000, 25_000, 25_000]) venue.pass(ms);
  }
  const owes = (person: Person): boolean =>
    rowsOf(venue.chain.ledger, custody, "credits").some(({ account, owed }) => account === ACCOUNTS[person] && owed > 0n);
  function withdrawAll(person: Person): void {
    const amount = player.balanceOf(person) - venue.settings.withdrawalFee - DOLLAR / 10n;
    if (amount > 0n) player.withdraw(person, amount);
  }
  const [first, second] = THIEVES;
  const [debtor, other] = owes(first) ? [first, second] : [second, first];
  player.play({ move: "transfer", who: debtor, to: other, percent: 100 });
  withdrawAll(other);
  for (const person of HONEST) {
    venue.gather(ACCOUNTS[person]);
    if (owes(person)) venue.send(ACCOUNTS[person], "repay", {});
    withdrawAll(person);
  }
  evm.relay();
}

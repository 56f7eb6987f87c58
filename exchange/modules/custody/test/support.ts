/** What the tests of custody's rules share. */

import { eventsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { FREE_NONCE_MIN } from "../../../../types/sealing/key_holder.ts";
import { custody } from "../api.ts";
import { ACCOUNT_DEPOSIT, DOLLAR, idOf, RENT } from "../sim/chain.ts";
import { CustodyFixture, SETTINGS, VENUE } from "../sim/fixture.ts";
import { encodeEntries } from "../wire/log.ts";

export const [ANN, BOB, CAT] = ["ann", "bob", "cat"].map(idOf);
export const [W1, W2, W3, W4] = SETTINGS.witnesses;
export const OPENING = 2n * ACCOUNT_DEPOSIT + BigInt(180 * RENT.rentPerDay);
export const depositOf = (subject, amount) => ({ kind: "deposit", subject, amount });
export const free = (sequence) => FREE_NONCE_MIN + sequence;

/** The venue and Ann have deposited 100 dollars each, in the entries 1 and 2. */
export function fundedFixture(options = {}) {
  const fixture = new CustodyFixture(options);
  for (const account of [VENUE, ANN]) fixture.deposit(account, 100n * DOLLAR);
  return fixture;
}

/** A report that follows the module's present log. */
export const reportAfter = ({ state: { count, logHash } }, entries) =>
  slotsOf(custody, "report", { count, logHash, entries: encodeEntries(entries) });

export const lastEventsOf = ({ chain }) => eventsOf(custody, chain.last.moduleEvents);

/** A quorum reports these entries after the true ones that the module has. */
export function mislead(fixture, entries) {
  const seen = [...fixture.contract.log.slice(0, fixture.state.count), ...entries];
  for (const witness of [W1, W2, W3]) fixture.report(witness, seen);
}

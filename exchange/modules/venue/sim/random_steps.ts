/** Draws what the venue's keys, its guardian and a stranger send. They need no state: they guess the numbers of recent announcements. */

import type { Stream } from "../../../../chaos/trace/streams.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { encodeLongOperation } from "../../../../types/modules/long_operation.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { type Announced, announcementOf, encodeKeys, venueAnnouncementOf } from "../../../types/venue/announcement.ts";
import { venue } from "../api.ts";

/** Three keys, the guardian, and an account that is a key only after some changes of the signers. */
export const PEOPLE = 5;
export const GUARDIAN = 3;

export interface Step {
  /** The sender's position among the accounts. */
  readonly sender: number;
  readonly slots: readonly Operation[];
}

export const firstSignersOf = (accounts: readonly AccountId[]) => ({
  keys: encodeKeys(accounts.slice(0, GUARDIAN)),
  threshold: 2,
  guardian: accounts[GUARDIAN] as AccountId,
});

/** Returns a function that draws a step, given the number of the last announcement. */
export function createStepSampler(stream: Stream, accounts: readonly AccountId[]): (announced: number) => Step {
  const market = (): number => stream.pick([1, 1, 1, 2, 9]);
  function signers() {
    const keys = stream.chance(0.2)
      ? [accounts[0], accounts[0]]
      : stream.shuffled(accounts.filter((_, at) => at !== GUARDIAN)).slice(stream.below(2));
    return { ...firstSignersOf(accounts), keys: encodeKeys(keys as AccountId[]), threshold: stream.pick([1, 2, 2, 2, 5]) };
  }
  function announced(): Announced {
    const kind = stream.below(20);
    if (kind === 0) return announcementOf(venue, "setSigners", signers());
    if (kind === 1)
      return stream.pick([announcementOf(venue, "halt", { market: 1 }), { module: 1, operation: 44, payload: stream.bytes(64) }]);
    if (kind < 5) return venueAnnouncementOf({ type: "assetAdmit", asset: stream.between(1, 3), grainDigits: 0, unit: 10 });
    if (kind < 7) return venueAnnouncementOf({ type: "marketOpen", market: stream.pick([0, 1]), base: 2, quote: 1, lot: 1, tickValue: 1 });
    return venueAnnouncementOf({ type: "marketSet", market: market(), state: stream.pick(["open", "open", "open", "noTakers"] as const) });
  }
  return (last) => {
    const announcement = Math.max(1, last - stream.below(3));
    const kind = stream.below(20);
    const step = (usual: number, operation: Announced): Step => ({
      sender: stream.chance(0.2) ? stream.below(PEOPLE) : usual,
      slots: encodeLongOperation(operation),
    });
    if (kind < 6) return step(stream.below(GUARDIAN), announcementOf(venue, "announce", announced()));
    if (kind < 14) return step(stream.below(GUARDIAN), announcementOf(venue, "approve", { announcement }));
    if (kind < 15)
      return step(stream.pick([0, GUARDIAN]), announcementOf(venue, "strike", { announcement: stream.chance(0.1) ? 0 : announcement }));
    if (kind < 16) return step(GUARDIAN, announcementOf(venue, "halt", { market: market() }));
    if (kind < 19) return step(GUARDIAN, announcementOf(venue, "reopen", { announcement }));
    return step(0, announcementOf(venue, "setSigners", signers()));
  };
}

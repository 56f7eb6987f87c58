/** What the venue module offers to later modules (X64). The calls are valid while an operation runs. */

import type { AccountId } from "../../../../types/ids.ts";
import type { Announced } from "../../../types/venue/announcement.ts";

/** X501: whether a due announcement has to wait. It runs in the venue's hook and counts as its work, so it reads tables and no cache. */
export type WaitCondition = (announced: Announced) => boolean;

export interface VenueService {
  /** Has the venue approved the running operation? An announcement runs by itself when it is due, once, with the account of the venue module
   *  as its sender. A venue with a threshold of 1 and no delay needs no announcement: its keys may also send the operation themselves. */
  isApproved(): boolean;
  /** Is the sender one of the keys? A module lets one key do at once what changes nothing for anybody who stays away from it. */
  isKey(): boolean;
  /** Is the sender the guardian? A module lets it do at once what only lowers risk, such as lowering a cap. */
  isGuardian(): boolean;
  /** The markets' deadline time (X500), for a period in which the guardian must act. Also valid in hooks and queries. */
  deadlineTimeMs(): number;
  /** The markets' `stopEndOf` (X549), for a stop by the guardian. */
  stopEndOf(untilMs: number): number;
  /** The fee account if this one has been that before, or else this one (X330). */
  successorOf(account: AccountId): AccountId;
  /** Call while the module is created. */
  addWaitCondition(mustWait: WaitCondition): void;
  /** Ends the waiting announcements that would undo what the guardian has just done. It reads all of them. */
  overtake(wouldUndo: (announced: Announced) => boolean): void;
}

/** UP15: turns the remedies of differences into the commands that can run now. An operation that is announced already is not announced
 *  again, and only an announcement with exactly the file's bytes is offered for approval. */

import { toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { type ChangeCommand, type Difference, later } from "../../command/sdk/venue_changes.ts";
import { type Announced, approversOf, decodeKeys } from "../../types/venue/announcement.ts";
import { type VenueState, venue } from "../../types/venue/venue.ts";

export interface SignedCommand {
  readonly words: readonly string[];
  readonly signer: AccountId;
}

export interface Operations {
  /** With the remedy that each has now. */
  readonly differences: readonly Difference[];
  /** In the order in which they must run. */
  readonly commands: readonly SignedCommand[];
}

const idOf = ({ module, operation, payload }: Announced): string => `${module}.${operation}.${toHex(payload)}`;
const commandsOf = ({ remedy }: Difference): readonly ChangeCommand[] => (remedy.type === "commands" ? remedy.commands : []);
const announcedBy = (difference: Difference): readonly Announced[] => commandsOf(difference).flatMap(({ announces = [] }) => announces);
const setsSigners = ({ module, operation }: Announced): boolean => module === venue.id && operation === venue.operations.setSigners.number;

/** `keys` is undefined while a plan is to set them, which ends all announcements. */
export function operationsOf(all: readonly Difference[], keys: VenueState | undefined): Operations {
  const own: SignedCommand[] = [];
  const announcing = new Map<string, SignedCommand>();
  const approvals = new Map<AccountId, Set<number>>();
  const hasOthers = all.flatMap(announcedBy).some((each) => !setsSigners(each));
  const differences = all.map((difference): Difference => {
    const announced = announcedBy(difference);
    const main = announced.at(-1);
    if (main === undefined) {
      own.push(...commandsOf(difference).flatMap(({ words, signer }) => (signer === undefined ? [] : { words, signer })));
      return difference;
    }
    if (keys === undefined) return { ...difference, remedy: later("the plan must set the venue's keys first") };
    const waiting = announced.flatMap((each) => waitingAs(each, keys) ?? []);
    const pending = waitingAs(main, keys);
    if (pending === undefined && setsSigners(main) && hasOthers)
      return { ...difference, remedy: later("new signers end all other announcements, so those run first") };
    if (pending === undefined) {
      const [signer] = decodeKeys(keys.keys) as [AccountId];
      for (const { words } of commandsOf(difference)) announcing.set(words.join(" "), { words, signer });
      return difference;
    }
    const open = waiting.filter(({ isApproved }) => !isApproved);
    for (const each of open)
      for (const key of missingKeysOf(each, keys)) approvals.set(key, (approvals.get(key) ?? new Set()).add(each.announcement));
    const number = `announcement ${pending.announcement}`;
    if (open.length > 0) return { ...difference, text: `${difference.text} (${number} needs approval)` };
    return { ...difference, remedy: { type: "underWay", why: `${number} runs at ${new Date(pending.dueMs).toISOString()}` } };
  });
  const approving = [...approvals].map(([signer, numbers]) => ({
    words: ["venue", "approve", ...[...numbers].sort((left, right) => left - right).map(String)],
    signer,
  }));
  return { differences, commands: [...own, ...approving, ...announcing.values()] };
}

/** The waiting announcements that no difference asks for. They would change a chain that equals the file. */
export function unaskedOf(all: readonly Difference[], keys: VenueState | undefined): readonly number[] {
  const asked = new Set(all.flatMap(announcedBy).map(idOf));
  return (keys?.announcements ?? []).filter((each) => !asked.has(idOf(each))).map(({ announcement }) => announcement);
}

/** Of several equal announcements, one that is approved. */
function waitingAs(wanted: Announced, { announcements }: VenueState) {
  const equal = announcements.filter((each) => idOf(each) === idOf(wanted));
  return equal.find(({ isApproved }) => isApproved) ?? equal[0];
}

/** As many of the keys that have not approved as the threshold still needs. */
function missingKeysOf(announcement: { readonly approvals: number }, keys: VenueState): readonly AccountId[] {
  const approvers = approversOf(announcement, keys);
  return decodeKeys(keys.keys)
    .filter((key) => !approvers.includes(key))
    .slice(0, keys.threshold - approvers.length);
}

/** UP15: compares the section `keys` of a venue file with a chain. */

import { formatDuration } from "../../../../command/duration.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { isActiveVersion } from "../../../../types/modules/version_numbers.ts";
import * as changes from "../../../command/sdk/venue_changes.ts";
import { announcementOf, decodeKeys, encodeKeys } from "../../../types/venue/announcement.ts";
import { venue as api } from "../api.ts";
import { readState } from "../client/views.ts";

interface Keys {
  readonly keys: readonly AccountId[];
  readonly threshold: number;
  readonly guardian: AccountId;
  readonly delayMs: number;
}

export const compare: changes.Compare = async ({ venue, module, chain, version }) => {
  const { keys, threshold, guardian, delayMs } = module.details as Keys;
  const planned = { keys, threshold, guardian, delay: formatDuration(delayMs) };
  if (!isActiveVersion(version)) return { differences: [], planned };
  const present = await readState(chain.client);
  const pairs = {
    signers: [changes.accountsText(venue, decodeKeys(present.keys)), changes.accountsText(venue, keys)],
    threshold: [`${present.threshold}`, `${threshold}`],
    guardian: [changes.accountText(venue, present.guardian), changes.accountText(venue, guardian)],
    delay: [formatDuration(present.delayMs), planned.delay],
  } as const;
  // Only a plan changes the delay, and it sets the keys too.
  if (present.delayMs !== delayMs) {
    const caution = "Announcements that still wait at the plan's height end there.";
    return { differences: changes.changedOf("keys", pairs, changes.BY_PLAN).map((each) => ({ ...each, caution })), planned };
  }
  const words = ["venue", "announce", "signers", ...keys, "--threshold", `${threshold}`, "--guardian", guardian];
  const remedy = changes.announcing(words, announcementOf(api, "setSigners", { keys: encodeKeys(keys), threshold, guardian }));
  return { differences: changes.changedOf("keys", pairs, remedy) };
};

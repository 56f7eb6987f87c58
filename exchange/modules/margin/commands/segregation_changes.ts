/** X463: compares `perpetuals.margin` and `perpetuals.lastDay` of a venue file with a chain on which margin is active. */

import { succeeded } from "../../../../command/sdk/client.ts";
import { revision } from "../../../../types/modules/revision.ts";
import * as changes from "../../../command/sdk/venue_changes.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { readState } from "../../venue/client/views.ts";
import { margin } from "../api.ts";
import { findLastDayError, findMissingUpgrade, optionsVersionIn } from "../client/switch_terms.ts";
import { describeSwitch } from "./segregation_text.ts";
import { timeOf } from "./text.ts";
import type { PerpetualsDetails } from "./venue_section.ts";

const KEY = "perpetuals.margin";
const NO_WAY_BACK = changes.fixed('a venue never returns to portfolio margin; write "margin: segregated" under "perpetuals"');
const NO_LAST_DAY = 'write "lastDay" under "perpetuals", as in "lastDay: 2027-06-30", and leave your traders time until then';
const MOVED_DAY = "From then on, old expiries are settled early, and the positions of debtors are closed.";

export async function compareMargin(chain: changes.RunningChain, wanted: PerpetualsDetails): Promise<readonly changes.Difference[]> {
  if (!wanted.isMarginNamed) return [];
  const { segregation, timeMs = 0 } = succeeded(await chain.client.use(margin).margin.contracts({})).value ?? {};
  const { lastDayMs } = wanted;
  if (wanted.margin === "portfolio")
    return segregation === undefined ? [] : [{ sign: "~", key: KEY, text: "segregated -> portfolio", remedy: NO_WAY_BACK }];
  if (segregation === undefined) {
    const caution = lastDayMs === undefined ? undefined : describeSwitch(lastDayMs).join("\n      ");
    return [{ sign: "~", key: KEY, text: "portfolio -> segregated", remedy: await switching(chain, lastDayMs), caution }];
  }
  if (lastDayMs === undefined || lastDayMs === segregation.lastDayMs || segregation.lastDayMs <= timeMs) return [];
  const text = `${timeOf(segregation.lastDayMs)} -> ${timeOf(lastDayMs)}`;
  return [{ sign: "~", key: "perpetuals.lastDay", text, remedy: await switching(chain, lastDayMs), caution: MOVED_DAY }];
}

/** Undefined if the chain can do it. `optionsVersion` is 0 where options do not matter. */
export function awaitingUpgrade(chain: changes.RunningChain, optionsVersion: number): changes.Remedy | undefined {
  const versions = { revision: changes.versionOf(chain, revision), marginVersion: changes.versionOf(chain, margin), optionsVersion };
  const missing = findMissingUpgrade(versions);
  return missing === undefined ? undefined : changes.later(`it needs ${missing}: sealstone upgrade plan --latest`);
}

async function switching(chain: changes.RunningChain, lastDayMs: number | undefined): Promise<changes.Remedy> {
  const waiting = awaitingUpgrade(chain, optionsVersionIn(chain.list));
  if (waiting !== undefined) return waiting;
  if (lastDayMs === undefined) return { type: "manual", why: NO_LAST_DAY };
  const announcement = announcementOf(margin, "segregateMargin", { lastDayMs });
  const isAnnounced = chain.announced.some((each) => each.module === announcement.module && each.operation === announcement.operation);
  const { timeMs, delayMs } = await readState(chain.client);
  const error = findLastDayError(lastDayMs, isAnnounced ? timeMs : timeMs + delayMs);
  if (error !== undefined) return { type: "manual", why: `"lastDay" ${error}` };
  return changes.announcing(["perp", "contract", "segregate", new Date(lastDayMs).toISOString().replace(/:00\.000Z$/, "Z")], announcement);
}

/** CF40 A validator that a fault silences fires an alert. The trace says who is silent, whatever the fault was, and never the nodes' own
 *  measure. It is read late, so a scrape counts against the alerts only once the trace shows that the silence outlasted it. */

import type { TraceEvent, TraceEventOf } from "../../../chaos/trace/events.ts";
import { type Check, checkOf } from "../../../chaos/verdict/verdict.ts";
import { createRecentSet } from "../../../types/collections/recent_set.ts";
import { SILENCE_ALERTS } from "./rules.ts";

export interface SilenceCheck {
  /** Trace events must arrive in order of their time. */
  observe(event: TraceEvent): void;
  /** The validators that have been silent for long enough, and have fired no alert yet. */
  readonly awaited: readonly number[];
  noteScrape(validator: number, scrape: ScrapeResult): void;
  /** Empty if no silence was long enough to be scraped. */
  checks(): readonly Check[];
}

export interface ScrapeResult {
  readonly startUs: number;
  readonly endUs: number;
  readonly isFiring: boolean;
  /** Every running node answered. */
  readonly isComplete: boolean;
}

interface Silence {
  readonly validator: number;
  readonly sinceUs: number;
  /** The final blocks of other leaders since then, and when the last one became final. */
  blocks: number;
  lastBlockUs: number;
  dueUs: number | undefined;
  readonly scrapes: ScrapeResult[];
}

/** Z20, copied from the specification: the nodes look at the last 10 s and at least 8 views, and cache that for a second. */
const SILENT_MS_MIN = 12_000;
const BLOCKS_MIN = 16;
/** One scrape may race a vote that has arrived and is not in the trace yet. */
const MISSES_MIN = 3;
const OWN_VIEWS_REMEMBERED = 4_096;

export function createSilenceCheck(options: {
  readonly validators: number;
  readonly byzantine: readonly number[];
  readonly heartbeatMs: number;
}): SilenceCheck {
  const ownViews = Array.from({ length: options.validators }, () => createRecentSet<number>(OWN_VIEWS_REMEMBERED));
  const tally = createTally();
  let silences: Silence[] = [];
  let finalHeight = 0;

  function onFinalized({ atUs, blocks }: TraceEventOf<"finalized">): void {
    if (silences.length === 0) silences = ownViews.map((_, validator) => silenceOf(validator, atUs));
    for (const { header } of blocks) {
      if (header.height <= finalHeight) continue;
      finalHeight = header.height;
      for (const silence of silences.filter(({ validator }) => validator !== header.proposer)) {
        silence.blocks++;
        silence.lastBlockUs = atUs;
        if (silence.blocks >= BLOCKS_MIN && atUs - silence.sinceUs >= 1_000 * (SILENT_MS_MIN + options.heartbeatMs)) silence.dueUs ??= atUs;
      }
    }
  }

  function onDelivered({ atUs, from, to, message }: TraceEventOf<"delivered">): void {
    const silence = silences[from];
    if (message.type !== "vote" || from === to || silence === undefined) return;
    const { kind, view } = message.vote.ballot;
    if ((kind !== "vote" && kind !== "fastVote") || ownViews[from]?.has(view) === true) return;
    tally.add(silence);
    silences[from] = silenceOf(from, atUs);
  }

  return {
    observe(event) {
      if (event.type === "finalized") onFinalized(event);
      if (event.type === "delivered") onDelivered(event);
      // A Byzantine validator proposes in any view, so each vote of it ends a silence.
      if (event.type === "signedProposal" && !options.byzantine.includes(event.validator))
        ownViews[event.validator]?.add(event.proposal.header.view);
    },
    get awaited() {
      return silences.filter((silence) => silence.dueUs !== undefined && !hasFired(silence)).map(({ validator }) => validator);
    },
    noteScrape(validator, scrape) {
      const silence = silences[validator];
      if (silence?.dueUs !== undefined && scrape.startUs >= silence.dueUs) silence.scrapes.push(scrape);
    },
    checks() {
      for (const silence of silences.splice(0)) tally.add(silence);
      return tally.checks();
    },
  };
}

function silenceOf(validator: number, sinceUs: number): Silence {
  return { validator, sinceUs, blocks: 0, lastBlockUs: sinceUs, dueUs: undefined, scrapes: [] };
}

const hasFired = ({ scrapes }: Silence): boolean => scrapes.some(({ isFiring }) => isFiring);

/** Sums up the silences that are over. */
function createTally(): { add(silence: Silence): void; checks(): readonly Check[] } {
  let scraped = 0;
  let count = 0;
  let detail: string | undefined;
  return {
    add(silence) {
      const { validator, scrapes, sinceUs, lastBlockUs, blocks } = silence;
      if (scrapes.length === 0) return;
      scraped++;
      if (hasFired(silence)) count++;
      if (hasFired(silence) || scrapes.filter(({ isComplete, endUs }) => isComplete && endUs <= lastBlockUs).length < MISSES_MIN) return;
      const what = `No prepare vote of validator ${validator} arrived for ${Math.floor((lastBlockUs - sinceUs) / 1_000_000)} s`;
      detail ??= `${what}, while ${blocks} blocks of others became final, and none of ${SILENCE_ALERTS.join(", ")} named it.`;
    },
    checks() {
      if (scraped === 0) return [];
      const violation = detail === undefined ? undefined : ({ kind: "liveness", detail } as const);
      const incomplete = count === 0 ? "a validator was silent, but the nodes were scraped too few times meanwhile" : undefined;
      return [checkOf({ name: "alerts", count, unit: "silent validators", violation, incomplete })];
    },
  };
}

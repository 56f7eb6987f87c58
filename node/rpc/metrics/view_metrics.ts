/** Metrics of slow validators and block times, over the latest views that this node observed. */

import type { ValidatorIndex } from "../../../types/ids.ts";
import type { ViewRecord } from "../../driver/view_log.ts";
import type { NodeCore } from "../core.ts";
import { finalMs } from "../diagnostics/view_times.ts";
import { votersOf } from "../diagnostics/why_height.ts";

const VIEWS_CHECKED = 100;
/** The newest views are skipped, because they are still being voted on. */
const VIEWS_OPEN = 2;

export interface Voter {
  readonly validator: number;
  /** The median time from a proposal to this validator's vote, or else to its commit vote. Undefined if none arrived. */
  readonly medianMs: number | undefined;
  /** The fraction of views without this validator's vote. */
  readonly missing: number;
}

export function votersLately(core: NodeCore): readonly Voter[] {
  const views = core.views.latestFrom(0, VIEWS_CHECKED + VIEWS_OPEN).slice(0, -VIEWS_OPEN);
  if (views.length === 0) return [];
  return votersOf(core).map((_, validator) => {
    const delays = views.flatMap((view) => delayMsOf(view, validator as ValidatorIndex) ?? []).sort(ascending);
    return { validator, medianMs: delays[delays.length >> 1], missing: 1 - delays.length / views.length };
  });
}

function delayMsOf({ arrivals, proposal, startMs }: ViewRecord, validator: ValidatorIndex): number | undefined {
  const atMs = arrivals.vote.get(validator) ?? arrivals.fastVote.get(validator) ?? arrivals.commit.get(validator);
  return atMs === undefined ? undefined : Math.max(0, atMs - (proposal?.atMs ?? startMs));
}

/** The time to finality of each block, sorted ascending. It counts from the proposal, or from the first failed view before it. */
export function blockTimesMs(core: NodeCore): readonly number[] {
  const validators = votersOf(core);
  const times: number[] = [];
  let beganMs: number | undefined;
  for (const view of core.views.latestFrom(0, VIEWS_CHECKED)) {
    const { executed, proposal, startMs } = view;
    beganMs ??= executed === undefined ? startMs : (proposal?.atMs ?? startMs);
    if (executed === undefined) continue;
    times.push(Math.max(0, (finalMs(view, validators) ?? executed.atMs) - beganMs));
    beganMs = undefined;
  }
  return times.sort(ascending);
}

const ascending = (left: number, right: number): number => left - right;

/** EL2: the ledger's side of the engine's view. It reads the application after a block, and reports only what has changed. */

import type { Application } from "../../../types/application.ts";
import { recordOfBuilder } from "../../../types/blocks/builder.ts";
import { type AccountId, Height } from "../../../types/ids.ts";
import type { LedgerSummary, LedgerUpdate } from "./messages.ts";

export class Summarizer {
  readonly #application: Application;
  #last: LedgerSummary | undefined;

  constructor(application: Application) {
    this.#application = application;
  }

  /** For a new view, and after a restore. `formerBidders` are those of the state that was replaced. */
  whole(formerBidders: readonly AccountId[] = []): LedgerUpdate {
    this.#last = undefined;
    return this.next([...formerBidders, ...this.#application.query("bidders")]);
  }

  /** The large parts of the state stay the same objects until they change. */
  next(changedBidders: readonly AccountId[]): LedgerUpdate {
    const last = this.#last;
    this.#last = summaryOf(this.#application, last);
    const changed = Object.entries(this.#last).filter(([name, value]) => last === undefined || value !== last[name as keyof LedgerSummary]);
    return {
      summary: Object.fromEntries(changed),
      bidders: changedBidders.map((account) => [account, recordOfBuilder(this.#application.query("bidder", account))]),
    };
  }
}

function summaryOf(application: Application, last: LedgerSummary | undefined): LedgerSummary {
  const { height, root, takesBids } = application;
  const { activation, validators, all, convictions, epochDigest } = application.query("candidates");
  const gasTerms = application.query("gasCounter")?.terms;
  const kinds = application.query("priorityKinds");
  return {
    height,
    root,
    takesBids,
    activation,
    validators,
    all,
    convictions,
    epochDigest,
    bidderBondMin: application.query("bidderBondMin"),
    leaderWork: application.query("leaderWork"),
    nonceWindow: application.query("nonceWindow"),
    priceRises: application.query("priceRises"),
    priorityKinds: kinds.join() === last?.priorityKinds.join() ? last.priorityKinds : kinds,
    gasTerms: gasTerms?.weights === last?.gasTerms?.weights ? last?.gasTerms : gasTerms,
    missingModules: application.query("missingModules"),
    fastFromHeight: application.query("fastFromHeight"),
    changes: last?.changes.latest === application.query("changesAt", height) ? last.changes : changesIn(application),
  };
}

/** A state remembers only its last raise of the revision (RV4), so a binary search finds the height of that. */
function changesIn(application: Application): LedgerSummary["changes"] {
  const latest = application.query("changesAt", application.height);
  let fromHeight = 0;
  for (let high: number = application.height; fromHeight < high;) {
    const middle = Math.floor((fromHeight + high) / 2);
    if (application.query("changesAt", Height.of(middle)) === latest) high = middle;
    else fromHeight = middle + 1;
  }
  return { earlier: application.query("changesAt", Height.ZERO), latest, fromHeight };
}

/** EL2: the application as the engine sees it: the last summary that the ledger has sent, and the functions that need no state. */

import type { GasCounter } from "../../../types/application.ts";
import type { ApplicationFormat, ApplicationView, Candidates, ViewQueries } from "../../../types/application_view.ts";
import { type BuilderRecord, builderOfRecord } from "../../../types/blocks/builder.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { LedgerSummary, LedgerUpdate } from "./messages.ts";

export interface LedgerView extends ApplicationView {
  apply(update: LedgerUpdate): void;
}

/** `first` is a whole summary. */
export function createLedgerView(format: ApplicationFormat, first: LedgerUpdate): LedgerView {
  const bidders = new Map<AccountId, BuilderRecord>();
  let summary = first.summary as LedgerSummary;
  let gasCounter: GasCounter | undefined;

  function apply(update: LedgerUpdate): void {
    summary = { ...summary, ...update.summary };
    if ("gasTerms" in update.summary) gasCounter = summary.gasTerms && format.gasCounterOf?.(summary.gasTerms);
    for (const [account, record] of update.bidders) {
      if (record === undefined) bidders.delete(account);
      else bidders.set(account, record);
    }
  }

  const queries: ViewQueries = {
    leaderWork: () => summary.leaderWork,
    gasCounter: () => gasCounter,
    bidder(account) {
      const record = bidders.get(account);
      return record && builderOfRecord(record, summary.bidderBondMin);
    },
    bidderBondMin: () => summary.bidderBondMin,
    candidates: (): Candidates => summary,
    missingModules: () => summary.missingModules,
    fastFromHeight: () => summary.fastFromHeight,
    changesAt: (height) => (height < summary.changes.fromHeight ? summary.changes.earlier : summary.changes.latest),
    nonceWindow: () => summary.nonceWindow,
    priceRises: () => summary.priceRises,
    priorityKinds: () => summary.priorityKinds,
  };

  apply(first);
  return {
    name: format.name,
    chainId: format.chainId,
    takesSealed: format.takesSealed,
    takesCandidates: format.takesCandidates,
    plain: format.plain,
    parse: (bytes) => format.parse(bytes),
    planOf: (manifest, root) => format.planOf(manifest, root),
    get height() {
      return summary.height;
    },
    get root() {
      return summary.root;
    },
    get takesBids() {
      return summary.takesBids;
    },
    query: ((name: keyof ViewQueries, input: never) => queries[name](input)) as ApplicationView["query"],
    apply,
  };
}

/** The application as the engine may read it (EL2). An `Application` is its own view. */

import type { Application, CandidateTable, Queries, Query } from "./application.ts";
import type { PlainReader } from "./transactions/plain.ts";

export type Candidates = Omit<CandidateTable, "encode" | "restore">;

/** The queries whose answers change only with a block. */
export interface ViewQueries
  extends Pick<Queries, "leaderWork" | "gasCounter" | "bidder" | "bidderBondMin" | "missingModules" | "fastFromHeight" | "changesAt">,
    Pick<Queries, "nonceWindow" | "priceRises" | "priorityKinds"> {
  candidates(): Candidates;
}

/** What needs no state, and so runs on any thread. */
export type ApplicationFormat = Pick<
  Application,
  "name" | "chainId" | "takesSealed" | "takesCandidates" | "parse" | "planOf" | "gasCounterOf"
> & { readonly plain?: Pick<PlainReader, "read" | "signatureOf"> | undefined };

export interface ApplicationView extends ApplicationFormat, Pick<Application, "height" | "root" | "takesBids"> {
  readonly query: Query<ViewQueries>;
}

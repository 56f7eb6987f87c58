/** The handlers of the hidden module (../SPEC.md). They compute on public points only, and never learn an amount that is not opened. */

import { decoded, type Handlers, implement, type ModuleState } from "../../../../ledger/modules/interface.ts";
import { advanceDisputeTime, disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import { isFirstVersion } from "../../../../types/modules/version_numbers.ts";
import { hidden } from "../api.ts";
import { keepLivePools } from "../earlier/migration.ts";
import { hasMidpointPools, storesHolds } from "../versions.ts";
import { parsePoolList } from "../wire/pool_list.ts";
import { POOL_ACCOUNTS_PRICED } from "../wire/terms.ts";
import { close, deposit, payVenue, withdraw } from "./accounts.ts";
import { advanceAuction, order, settleAuction } from "./auctions.ts";
import { noteOpenedSize } from "./bands.ts";
import { type AccountKey, entryOf, type HiddenContext, NOBODY, ONLY } from "./context.ts";
import { deal, renew, take } from "./deals.ts";
import { createDuties, freeSequenceOf } from "./duties.ts";
import { fundsOf } from "./funds.ts";
import { verifyJob } from "./jobs.ts";
import { noteSharing, reveal, share } from "./openings.ts";
import { advanceValue, livePoolsOf, openListedPools, openPool, retire, retirePool } from "./pools.ts";
import { queriesOf } from "./queries.ts";

export const state: ModuleState = { ...implement(hidden, handlersOf), verifyProof: verifyJob, usesSealingKey: true };

function handlersOf(context: HiddenContext): Handlers<typeof hidden> {
  const { tables, parameters } = context;
  const listed = parsePoolList(parameters.pools);
  if (!hasMidpointPools(context.api.version) && listed.some(({ feed }) => feed !== undefined))
    throw new RangeError("pools: a feed needs version 2");
  if (hasMidpointPools(context.api.version))
    context.oracles.addUser((feed) => livePoolsOf(context).some(({ pool }) => tables.live.get({ pool })?.feed === feed));
  const useAmounts = (key: AccountKey, amounts: number[]): void =>
    key.owner === NOBODY ? settleAuction(context, key.pool, amounts) : noteOpenedSize(context, key, amounts[0] ?? 0);
  return {
    work: { operation: 2 ** 18, beginBlock: 2 ** 22, endBlock: 2 ** 20 },
    funds: fundsOf(context),
    operations: {
      openPool: decoded(context, "openPool", (input) => (context.venue.isApproved() ? openPool(context, input) : "notVenue")),
      retirePool: decoded(context, "retirePool", (input) => retirePool(context, input)),
      deposit: decoded(context, "deposit", (input) => deposit(context, input)),
      withdraw: decoded(context, "withdraw", (input) => withdraw(context, input)),
      close: decoded(context, "close", (input) => close(context, input)),
      order: decoded(context, "order", (input) => order(context, input, "order")),
      deal: decoded(context, "deal", (input) => deal(context, input)),
      renew: decoded(context, "renew", (input) => renew(context, input)),
      take: decoded(context, "take", (input) => take(context, input)),
      share: decoded(context, "share", (input) => share(context, input)),
      reveal: decoded(context, "reveal", (input) => reveal(context, input, useAmounts)),
      openMidpoint: decoded(context, "openMidpoint", (input) => (context.venue.isApproved() ? openPool(context, input) : "notVenue")),
      orderAtMid: decoded(context, "orderAtMid", (input) => order(context, input, "orderAtMid")),
    },
    // HO15. The pool has counted the new account already.
    ...(context.changes.privatePlaces && {
      fullness: { accounts: ({ pool }) => ({ used: entryOf(tables.pools, { pool }).accounts - 1, max: POOL_ACCOUNTS_PRICED }) },
    }),
    withProof: ["withdraw", "order", "orderAtMid", "deal", "renew", "take"],
    // HO9: by MK28 an operation with this hook stands alone, so one transaction cannot repeat its multiplications.
    verify: { close: () => true, share: () => true, reveal: () => true },
    free: { share: (input) => freeSequenceOf(context, input), reveal: (input) => freeSequenceOf(context, input) },
    duties: createDuties(context),
    queries: queriesOf(context),
    callbacks: { hubPins: { isMarketPinned: (market: number) => livePoolsOf(context).some((pool) => pool.market === market) } },
    activate({ fromVersion, previous }) {
      if (isFirstVersion(fromVersion) && storesHolds(context.api.version)) keepLivePools(context, previous.live);
      const keys = tables.keys.get(ONLY);
      // A later plan's list is another one, and its pools open beside those that are live.
      if (keys !== undefined) tables.keys.put(ONLY, { ...keys, listed: 0 });
      if (parameters.patienceMs === 0) throw new RangeError("patienceMs must be above 0");
    },
    beginBlock({ timeMs }) {
      const isNewSecond = Math.floor(timeMs / 1_000) !== Math.floor((tables.clock.get({})?.timeMs ?? 0) / 1_000);
      const lastMs = disputeTimeOf(tables.clock);
      advanceDisputeTime(tables.clock, timeMs);
      const stepMs = disputeTimeOf(tables.clock) - lastMs;
      const sharing = context.keySharing();
      if (sharing !== undefined && noteSharing(context, sharing))
        for (const { pool } of livePoolsOf(context)) retire(context, pool, "keyReplaced");
      openListedPools(context, listed);
      for (const { pool } of livePoolsOf(context)) {
        const record = entryOf(tables.pools, { pool });
        if (record.kind === "margin") advanceValue(context, pool, record, { isNewSecond, stepMs });
      }
    },
    endBlock() {
      for (const { pool } of livePoolsOf(context)) {
        if (entryOf(tables.pools, { pool }).kind !== "auction") continue;
        advanceAuction(context, pool);
        payVenue(context, pool);
      }
    },
  };
}

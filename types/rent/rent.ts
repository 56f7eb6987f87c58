/** The declaration of the rent module: rent, eviction and revival (modules/rent/SPEC.md). It stands here because the SDK uses it too. */

import { defineModule } from "../modules/declaration.ts";
import { t } from "../schema/index.ts";
import { ACCOUNT_KEY, provenLeafFields, RENT_ID, SEGMENT_LEAVES_MAX } from "./leaf.ts";

/** CS11: the most leaves that one query reads, and the most accounts that one lists. */
export const LEAVES_READ_MAX = 16;
export const LAPSED_LISTED_MAX = 2_048;

const key = ACCOUNT_KEY.fields;
/** The day on which it lapses, the last day on which its owner debited it, and on how many days they have. */
const lease = { lapseDay: t.u32, usedDay: t.u32, activeDays: t.u32 };

/** The module of rent and cold storage in its own units. `rent` of the SDK wraps it in symbols and decimals. */
export const rent = defineModule({
  id: RENT_ID,
  name: "rent",
  version: 1,
  maturity: "beta",
  // CS5: only a revival that is alone pays its own fee.
  alone: ["revive"],
  gas: { renew: 8, evict: 2_048, revive: 32 },
  /** `rentPerDay` is in smallest units of the fee asset. `dayMs` is 86,400,000 except in tests. */
  parameters: { rentPerDay: t.u32, dayMs: t.u32 },
  tables: {
    segments: {
      key: { segment: t.u32 },
      value: { root: t.hash, count: t.u16, unspent: t.u16, spent: t.bytes(SEGMENT_LEAVES_MAX / 8) },
      depth: 26,
      ordered: true,
    },
    /** CS10: how many segments with unspent leaves lie in each page of the archive, and the pages that have just lost their last one. */
    pages: { key: { page: t.u32 }, value: { segments: t.u32 }, depth: 20 },
    emptied: { key: { page: t.u32 }, value: { height: t.u64 }, depth: 20, ordered: true },
    /** CS8: `day` began at `sinceMs`. */
    clock: { key: {}, value: { day: t.u32, sinceMs: t.u64, dayMs: t.u32 }, depth: 4 },
    totals: { key: {}, value: { evicted: t.u64, revived: t.u64 }, depth: 4 },
  },
  rows: { segments: { follows: "ledger.accounts" }, pages: { follows: "ledger.accounts" }, emptied: { follows: "ledger.accounts" } },
  operations: {
    renew: key,
    evict: { accounts: t.bytes(ACCOUNT_KEY.bytes * SEGMENT_LEAVES_MAX) },
    revive: provenLeafFields,
  },
  events: {
    evicted: { segment: t.indexed(t.u32), count: t.u16 },
    revived: { account: t.indexed(t.account), asset: t.u32, amount: t.u128, segment: t.u32, index: t.u32 },
  },
  queries: {
    status: {
      path: "/v1/rent",
      input: {},
      output: {
        today: t.u32,
        dayMs: t.u32,
        rentPerDay: t.u32,
        /** Open accounts, and the slots of their table. */
        hot: t.u32,
        slots: t.u32,
        evicted: t.u64,
        revived: t.u64,
        segmentCount: t.u32,
        /** Pages of 1,024 leaves that this node keeps, and how many of them it has in memory. */
        pagesKept: t.u32,
        pagesInMemory: t.u32,
      },
    },
    /** `lease` is null if the account is not open. */
    lease: { input: key, output: { today: t.u32, lease: t.nullable(t.object(lease)) } },
    /** The unspent leaves of an id in all assets. Ask again from `next` until that is 0. `nextNonce` is above every nonce that it has used. */
    cold: {
      input: { account: t.account, from: t.u32 },
      output: { leaves: t.list(t.object(provenLeafFields), LEAVES_READ_MAX), next: t.u32, nextNonce: t.u64 },
    },
    /** The accounts that `evict` would take now. Ask again from `next` until that is 0. */
    lapsed: {
      input: { from: t.u32 },
      output: { today: t.u32, accounts: t.list(t.object({ ...key, ...lease }), LAPSED_LISTED_MAX), next: t.u32 },
    },
  },
  errors: {
    accountNotOpen: "This account is not open. If it is cold, revive it.",
    badAccounts: `Give 1 to ${SEGMENT_LEAVES_MAX} accounts, each as its id and four bytes of its asset.`,
    nothingToEvict: "None of these accounts can be evicted now. Ask for the lapsed ones again.",
    archiveFull: "The chain has evicted as many accounts as it ever can.",
    badProof: "The leaf and its proof do not lead to the root of a segment. Get them from another node.",
    alreadyRevived: "This leaf was revived before. Its amount is in the owner's account.",
  },
});

/** The handlers of rent and cold storage. CS11: a query reads a bounded part of the archive or of the accounts, and returns where to go on. */

import { accountKey } from "../../../ledger/genesis_state.ts";
import { decoded, type Handlers, implement, type ModuleState } from "../../../ledger/modules/interface.ts";
import { ACCOUNT, idText, idWords } from "../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../ledger/tables/record_table.ts";
import { fromHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { DAY_MS_MIN, type ProvenLeaf, SEGMENT_LEAVES_MAX } from "../../../types/rent/leaf.ts";
import { LAPSED_LISTED_MAX, LEAVES_READ_MAX } from "../../../types/rent/rent.ts";
import { rent } from "../api.ts";
import { compact, createEvictable, evict } from "./eviction.ts";
import { fundsOf } from "./funds.ts";
import { dayAt, Leases } from "./leases.ts";
import { revive } from "./revival.ts";
import { clearEmptiedPages, type RentContext, unspentLeafAt } from "./segments.ts";

const SLOTS_SCANNED_MAX = 65_536;
/** CS2: the callbacks `pins` spend the eviction's work, and each account may be in another asset. */
const PINS_WORK_MAX = 16;
/** CS8: the time of genesis may lie long before the first block, so day 0 begins with that block. */
const NOT_STARTED = Number.MAX_SAFE_INTEGER;

export const state: ModuleState = { ...implement(rent, create), isPrivileged: true };

function create(context: RentContext): Handlers<typeof rent> {
  const { tables, kernel, parameters, block, sender, codes } = context;
  const { dayMs } = parameters;
  if (dayMs < DAY_MS_MIN) throw new TypeError(`the parameter "dayMs" must be at least ${DAY_MS_MIN}; a real day has 86400000`);
  const leases = new Leases(kernel, block, parameters.rentPerDay);
  return {
    tenancy: leases,
    work: { operation: PINS_WORK_MAX * SEGMENT_LEAVES_MAX, query: PINS_WORK_MAX * SLOTS_SCANNED_MAX },
    activate() {
      const clock = tables.clock.get({});
      if (clock?.dayMs === dayMs) return;
      tables.clock.put({}, { day: clock === undefined ? 0 : dayAt(clock, block.timeMs), sinceMs: NOT_STARTED, dayMs });
    },
    rebuild() {
      leases.clock = tables.clock.get({}) ?? leases.clock;
    },
    beginBlock() {
      if (leases.clock.sinceMs === NOT_STARTED) {
        leases.clock = { ...leases.clock, sinceMs: block.timeMs };
        tables.clock.put({}, leases.clock);
      }
      clearEmptiedPages(context);
      compact(kernel);
    },
    funds: fundsOf(context),
    operations: {
      renew(words, at) {
        const slot = kernel.state.accounts.find(words.subarray(at));
        return slot === 0 ? codes.accountNotOpen : (leases.renew(slot, leases.feeSlotOf(sender.words, 0)) as typeof codes.ok);
      },
      evict: decoded(context, "evict", ({ accounts }) => evict(context, leases, accounts)),
      revive: decoded(context, "revive", (leaf) => revive(context, leases, leaf)),
    },
    queries: queriesOf(context, leases),
  };
}

function queriesOf(context: RentContext, leases: Leases): Handlers<typeof rent>["queries"] {
  const { tables, kernel, parameters } = context;
  const { archive } = kernel;
  const { accounts, nonces } = kernel.state;
  const { table } = accounts;
  return {
    status() {
      const { kept, inMemory } = archive.pageCounts;
      const sizes = { hot: accounts.count, slots: table.count - 1, segmentCount: tables.segments.count };
      const totals = tables.totals.get({}) ?? { evicted: 0, revived: 0 };
      return { today: leases.today, ...parameters, ...sizes, ...totals, pagesKept: kept, pagesInMemory: inMemory };
    },
    lease({ account, asset }) {
      const slot = accounts.find(accountKey(account, asset));
      return { today: leases.today, lease: slot === 0 ? null : leases.leaseOf(slot) };
    },
    cold({ account, from }) {
      const id = fromHex(account);
      const leaves: ProvenLeaf[] = [];
      let position = archive.find(id, from);
      for (let read = 0; position !== undefined && read < LEAVES_READ_MAX; read++) {
        const leaf = unspentLeafAt(context, position, account);
        if (leaf !== undefined) leaves.push(leaf);
        position = archive.find(id, position + 1);
      }
      const { base, used } = nonces.window(nonces.find(idWords(account)));
      return { leaves, next: position ?? 0, nextNonce: (used.at(-1) ?? base - 1) + 1 };
    },
    lapsed({ from }) {
      const isEvictable = createEvictable(kernel, leases);
      const found = [];
      let slot = Math.max(1, from);
      for (const end = Math.min(table.count, slot + SLOTS_SCANNED_MAX); slot < end && found.length < LAPSED_LISTED_MAX; slot++) {
        if (accounts.isFree(slot) || !isEvictable(slot)) continue;
        const account = idText<AccountId>(table.words(slot), recordOffset(slot) + ACCOUNT.id);
        found.push({ account, asset: accounts.assetOf(slot), ...leases.leaseOf(slot) });
      }
      return { today: leases.today, accounts: found, next: slot < table.count ? slot : 0 };
    },
  };
}

/** `lockers`, a module that exists only to exercise the kernel in simulated runs and chaos scenarios. Its tables are small, so that they fill up.
 *  Version 2 keeps `lockers` and `visits`, changes the value of `tags`, and adds an operation. */

import { type ApiOf, defineModule } from "../../../types/modules/declaration.ts";
import { type Field, t } from "../../../types/schema/index.ts";

const name: Field<string> = t.text(12);
const note: Field<string> = t.text(200);
const data: Field<Uint8Array> = t.bytes(50);

const FIRST = {
  id: 200,
  name: "lockers",
  version: 1,
  parameters: { lifeBlocks: t.u32 },
  tables: {
    // An entry takes three records.
    lockers: { key: { name, shelf: t.u16 }, value: { owner: t.account, deposit: t.u128, expiresAt: t.u64, note }, ordered: true, depth: 5 },
    tags: { key: { tag: t.u32 }, value: { data }, depth: 4 },
    visits: { key: {}, value: { blocks: t.u32, visitors: t.u32 } },
  },
  operations: {
    rent: { name, shelf: t.u16, deposit: t.u128, note },
    vacate: { name, shelf: t.u16 },
    label: { tag: t.u32, data },
    visit: {},
    abort: { tag: t.u32, how: t.enum("error", "throw", "work", "veto") },
  },
  // With the allowance of one gas, `abort` runs out of work as it does at its bound before revision 1.
  gas: { abort: 1 },
  events: { rented: { owner: t.indexed(t.account), name, deposit: t.u128 }, released: { name, isExpired: t.bool } },
  errors: { occupied: "Choose another locker.", notOwner: "Sign with the owner's key.", aborted: "Nothing to do." },
} as const;

const SECOND = {
  ...FIRST,
  version: 2,
  replaces: { tags: "migrated" },
  tables: { ...FIRST.tables, tags: { key: { tag: t.u32 }, value: { data, height: t.u64 }, depth: 5, ordered: true } },
  operations: { ...FIRST.operations, handOver: { name, shelf: t.u16, to: t.account } },
} as const;

export const lockers1: ApiOf<typeof FIRST> = defineModule(FIRST);
export const lockers2: ApiOf<typeof SECOND> = defineModule(SECOND);

/** The figures of the module's rules. */
export const RULES = {
  /** The bound on an operation's work. */
  work: 24,
  /** `beginBlock` throws at every multiple of this height. */
  failsEvery: 7,
  /** `endBlock` looks for expired lockers among so many, from the lowest key on. */
  sweptMax: 6,
  /** A transfer of this amount is vetoed. */
  vetoedAmount: 77,
  /** Deposits on shelf 2 are in asset 2, and those on shelves 4 and 5 in assets that the senders do not hold or that do not exist. */
  assetOf: (shelf: number): number => (shelf === 2 ? 2 : shelf === 4 || shelf === 5 ? shelf - 1 : 1),
  /** Labelling a known tag with data of this length removes the tag. */
  isRemoval: (length: number): boolean => length !== 1,
  /** How often `abort` reads a table. It stays within `work` up to a tag of 1 or 2. */
  readsOf: (tag: number): number => Math.min(100, 18 + tag),
} as const;

/** A view of the accounts after one height, for proofs against that height's root (L10) while execution continues. A header certifies a
 *  root only after later heights are executed, and some roots are never certified. A lookup starts from the current key order and then
 *  follows the frozen links, so accounts that were opened or closed since do not count. */

import { type AccountId, Height, type StateRoot } from "../../types/ids.ts";
import { writeInteger } from "../bank/amounts.ts";
import type { PendingStore } from "../bank/pending_store.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import type { FrozenModules } from "../modules/reader.ts";
import { ACCOUNT, ID_WORDS, idWords, PENDING, PENDING_STATES } from "../tables/record_layout.ts";
import { type FrozenTable, recordOffset } from "../tables/record_table.ts";
import { type AccountRecord, accountProofCodec, decodeAccountRecord } from "./account_proof.ts";
import { freezeModules } from "./frozen_modules.ts";
import { rootOfMetaSide } from "./state_root.ts";

export interface FrozenAccounts {
  readonly height: Height;
  /** The records that are held for proofs, those of modules included. */
  readonly count: number;
  readonly root: StateRoot;
  /** X59: the Merkle path from the root of the receipt history to `root`. */
  readonly historySiblings: readonly Uint8Array[];
  /** What the `freeze` hook of the module with this name captured. Undefined: the module was not active. */
  service(name: string): unknown;
  /** Undefined: the chain had had no upgrade plan. */
  readonly modules: FrozenModules | undefined;
  /** A proof for `verifyAccountProof` against `root`. `record` is undefined if the account is not open. */
  prove(query: { readonly account: AccountId; readonly asset: number }): {
    readonly record: AccountRecord | undefined;
    readonly proof: Uint8Array;
  };
  /** L10: the record of a pending transfer with its path to `root`. Undefined unless it was open then, and still is. */
  provePending(name: PendingQuery): Uint8Array | undefined;
}

export interface PendingQuery {
  readonly payer: AccountId;
  readonly nonce: number;
  readonly index: number;
}

/** Call between blocks: the state's root is `root`. */
export function freezeAccounts(state: LedgerState, root: StateRoot): FrozenAccounts {
  const { accounts } = state;
  // A dry run restores the records but leaves them dirty, so they are hashed again first.
  state.root();
  const table = accounts.table.freeze();
  const { hashPair } = state;
  const pendingTable = state.pendings.table.freeze();
  const services = new Map(state.modules.map(({ api, store }) => [api.name, store.freeze?.()]));
  const { senders, pendings, assets, meta, builders, markets } = state.fields;
  // The account table is the container's first field, so its siblings are all to the right.
  const stateSiblings = [senders, hashPair(pendings, assets), rootOfMetaSide(state.fields, hashPair)];

  const pendingSiblings = [assets, hashPair(state.fields.accounts, senders), ...stateSiblings.slice(2)];

  /** The slot of the greatest frozen key below `key`. */
  function predecessor(key: Uint32Array): number {
    let slot = accounts.predecessor(key);
    while (slot !== 0) {
      const at = recordOffset(slot);
      const now = accounts.table.words(slot).slice(at, at + ACCOUNT.keyWords);
      if (slot < table.count && compareKeys(table.record(slot), now) === 0) break;
      slot = accounts.predecessor(now);
    }
    for (let next = nextOf(slot); next !== 0 && compareKeys(table.record(next), key) < 0; next = nextOf(slot)) slot = next;
    return slot;
  }

  const nextOf = (slot: number): number => table.record(slot)[ACCOUNT.next] as number;

  return {
    height: Height.of(state.meta.height),
    count: [...services.values(), ...state.tree.tables].reduce(
      (sum, frozen) => sum + (frozen?.count ?? 0),
      table.count + pendingTable.count,
    ),
    root,
    historySiblings: [markets, hashPair(meta, builders), hashPair(hashPair(state.fields.accounts, senders), hashPair(pendings, assets))],
    service: (name) => services.get(name),
    modules: freezeModules(state),
    prove({ account, asset }) {
      const key = accountKey(account, asset);
      const before = predecessor(key);
      const next = nextOf(before);
      const isOpen = next !== 0 && compareKeys(table.record(next), key) === 0;
      const slots = isOpen ? [next] : next === 0 ? [before] : [before, next];
      const records = slots.map((slot) => ({ slot, record: new Uint8Array(table.record(slot).buffer), siblings: table.siblings(slot) }));
      const proof = accountProofCodec.encode({ count: table.count, records, stateSiblings });
      return { record: isOpen ? decodeAccountRecord((records[0] as (typeof records)[0]).record) : undefined, proof };
    },
    provePending: (name) => provePending(name, { live: state.pendings, table: pendingTable, stateSiblings: pendingSiblings }),
  };
}

function provePending(
  { payer, nonce, index }: PendingQuery,
  { live, table, stateSiblings }: { live: PendingStore; table: FrozenTable; stateSiblings: readonly Uint8Array[] },
): Uint8Array | undefined {
  const key = new Uint32Array(PENDING.keyWords);
  key.set(idWords(payer));
  writeInteger(key, PENDING.nonce, nonce);
  key[PENDING.index] = index;
  const slot = live.find(key);
  if (slot === 0 || slot >= table.count || live.field(slot, PENDING.state) !== PENDING_STATES.pending) return undefined;
  const record = table.record(slot);
  if (!key.every((word, at) => word === record[at])) return undefined;
  const records = [{ slot, record: new Uint8Array(record.buffer), siblings: table.siblings(slot) }];
  return accountProofCodec.encode({ count: table.count, records, stateSiblings });
}

/** Orders by account id, then by asset. */
function compareKeys(left: Uint32Array, right: Uint32Array): number {
  const [leftView, rightView] = [new DataView(left.buffer, left.byteOffset), new DataView(right.buffer, right.byteOffset)];
  for (let word = 0; word < ID_WORDS; word++) {
    const difference = leftView.getUint32(4 * word) - rightView.getUint32(4 * word);
    if (difference !== 0) return difference;
  }
  return (left[ACCOUNT.asset] as number) - (right[ACCOUNT.asset] as number);
}

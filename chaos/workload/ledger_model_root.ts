/** The state root of the ledger model. Records are laid out as documented and hashed by @chainsafe/ssz. Each record caches its root, and
 *  a list of records hashes like the list of their roots, so only changed records are hashed again. Shares no code with `ledger/`. */

import { ByteVectorType, ContainerType, ListCompositeType } from "@chainsafe/ssz";
import { fromHex, toHex } from "../../types/bytes.ts";
import type { ModelAccount, ModelAsset, ModelPending, ModelSender } from "./ledger_model_records.ts";

/** The input of the root. Lists are in slot order, without the reserved slot 0. */
export interface RootedState {
  readonly chainId: string;
  readonly height: number;
  readonly timeMs: number;
  readonly accounts: readonly (ModelAccount | undefined)[];
  readonly senders: readonly ModelSender[];
  readonly pendings: readonly ModelPending[];
  readonly assets: readonly (ModelAsset | undefined)[];
  readonly resolved: readonly number[];
  /** Undefined if the chain has no receipt history. */
  readonly history: Uint8Array | undefined;
  /** MK15: what is hashed with the meta record. Undefined before the first upgrade plan. */
  readonly modules: Uint8Array | undefined;
  slotOf(id: string, asset: number): number;
}

/** A module's contribution to the fixed fields of the state root. */
export interface RootParts {
  /** Fields of the meta record. */
  readonly meta?: readonly Field[];
  /** Roots of the records in field 5, by slot. A free slot is undefined. */
  readonly builders?: readonly (Uint8Array | undefined)[];
  /** Field 6. */
  readonly markets?: Uint8Array;
}

export const record: ByteVectorType = new ByteVectorType(128);
export const leaf: ByteVectorType = new ByteVectorType(32);
const stateType = new ContainerType({
  accounts: new ListCompositeType(leaf, 2 ** 28),
  senders: new ListCompositeType(leaf, 2 ** 28),
  pendings: new ListCompositeType(leaf, 2 ** 28),
  assets: new ListCompositeType(leaf, 2 ** 16),
  meta: leaf,
  builders: new ListCompositeType(leaf, 2 ** 16),
  markets: leaf,
  history: leaf,
});
const pairType = new ContainerType({ meta: leaf, modules: leaf });
const NOTHING = new Uint8Array(32);
const EMPTY_LEAF = record.hashTreeRoot(new Uint8Array(128));

export function rootOfModel(state: RootedState, parts: readonly RootParts[]): string {
  const { accounts, senders, pendings, assets, resolved } = state;
  const { first, next } = keyOrder(accounts);
  const meta = record.hashTreeRoot(
    layOut([
      [0, 32, state.chainId],
      [32, 8, state.height],
      [40, 8, state.timeMs],
      [48, 4, resolved[0] ?? 0],
      [52, 4, resolved.at(-1) ?? 0],
      [56, 4, resolved.length],
      ...parts.flatMap(({ meta = [] }) => meta),
    ]),
  );
  return toHex(
    stateType.hashTreeRoot({
      accounts: [record.hashTreeRoot(layOut([[40, 4, first]])), ...accounts.map((each, at) => accountLeaf(each, next[at] ?? 0))],
      senders: [EMPTY_LEAF, ...senders.map(senderLeaf)],
      pendings: [EMPTY_LEAF, ...pendings.map(pendingLeaf)],
      assets: [EMPTY_LEAF, ...assets.map((each) => (each === undefined ? EMPTY_LEAF : assetLeaf(each, state)))],
      meta: state.modules === undefined ? meta : pairType.hashTreeRoot({ meta, modules: state.modules }),
      builders: [EMPTY_LEAF, ...parts.flatMap(({ builders = [] }) => builders.map((each) => each ?? EMPTY_LEAF))],
      markets: parts.find(({ markets }) => markets !== undefined)?.markets ?? NOTHING,
      history: state.history ?? NOTHING,
    }),
  );
}

/** Returns the slot of the lowest key, and for each account the slot of the next key, or 0. A closed account points to itself. */
function keyOrder(accounts: readonly (ModelAccount | undefined)[]): { readonly first: number; readonly next: readonly number[] } {
  const open = [...accounts.keys()].filter((at) => accounts[at] !== undefined);
  const order = open.sort((left, right) => compareKeys(accounts[left] as ModelAccount, accounts[right] as ModelAccount));
  const next = accounts.map((each, at) => (each === undefined ? at + 1 : 0));
  for (const [rank, at] of order.entries()) next[at] = (order[rank + 1] ?? -1) + 1;
  return { first: (order[0] ?? -1) + 1, next };
}

function compareKeys(left: ModelAccount, right: ModelAccount): number {
  if (left.id !== right.id) return left.id < right.id ? -1 : 1;
  return left.asset - right.asset;
}

export type Field = readonly [at: number, length: number, value: string | number | bigint];

export function layOut(fields: readonly Field[]): Uint8Array {
  const bytes = new Uint8Array(128);
  const view = new DataView(bytes.buffer);
  for (const [at, length, value] of fields) {
    if (typeof value === "string") bytes.set(fromHex(value), at);
    else if (length === 4) view.setUint32(at, Number(value), true);
    else {
      const wide = BigInt(value);
      view.setBigUint64(at, BigInt.asUintN(64, wide), true);
      if (length === 16) view.setBigUint64(at + 8, wide >> 64n, true);
    }
  }
  return bytes;
}

function accountLeaf(account: ModelAccount | undefined, next: number): Uint8Array {
  if (account === undefined) return record.hashTreeRoot(layOut([[40, 4, next]]));
  if (account.leaf?.context === next) return account.leaf.root;
  const root = record.hashTreeRoot(
    layOut([
      [0, 32, account.id],
      [32, 4, account.asset],
      [36, 4, account.isIssuer ? 1 : 0],
      [40, 4, next],
      [44, 4, account.sender],
      [48, 4, account.depositor],
      [64, 16, account.debitsPending],
      [80, 16, account.debitsPosted],
      [96, 16, account.creditsPending],
      [112, 16, account.creditsPosted],
    ]),
  );
  account.leaf = { context: next, root };
  return root;
}

function senderLeaf(sender: ModelSender): Uint8Array {
  if (sender.leaf !== undefined) return sender.leaf.root;
  const base = Math.max(0, sender.highest - 255);
  const bitmap = new Uint8Array(32);
  for (let nonce = base; nonce <= sender.highest; nonce++) {
    if (sender.used.has(nonce)) bitmap[(nonce % 256) >> 3] = (bitmap[(nonce % 256) >> 3] as number) | (1 << (nonce % 8));
  }
  const root = record.hashTreeRoot(
    layOut([
      [0, 32, sender.id],
      [32, 8, base],
      [64, 32, toHex(bitmap)],
    ]),
  );
  sender.leaf = { context: 0, root };
  return root;
}

function pendingLeaf(pending: ModelPending): Uint8Array {
  if (pending.leaf !== undefined) return pending.leaf.root;
  const root = record.hashTreeRoot(
    layOut([
      [0, 32, pending.payer],
      [32, 8, pending.nonce],
      [40, 4, pending.index],
      [44, 4, pending.state],
      [48, 4, pending.payerSlot],
      [52, 4, pending.payeeSlot],
      [56, 4, pending.queued],
      [60, 4, Number(pending.isBinding)],
      [64, 16, pending.amount],
      [80, 16, pending.posted],
      [96, 8, pending.expiresAt],
    ]),
  );
  pending.leaf = { context: 0, root };
  return root;
}

function assetLeaf(asset: ModelAsset, state: RootedState): Uint8Array {
  if (asset.leaf !== undefined) return asset.leaf.root;
  const root = record.hashTreeRoot(
    layOut([
      [0, 32, asset.issuer],
      [32, 4, asset.asset],
      [36, 4, asset.decimals],
      [40, 4, state.slotOf(asset.issuer, asset.asset)],
    ]),
  );
  asset.leaf = { context: 0, root };
  return root;
}

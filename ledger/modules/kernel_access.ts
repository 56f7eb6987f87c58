/** MK25: what a privileged module gets from the kernel. Only `rent` is privileged, and an application cannot be. */

import type { ChainParameters } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import type { LedgerState } from "../ledger_state.ts";
import type { Archive } from "../tables/archive.ts";
import type { PairHasher } from "../tables/pair_hasher.ts";
import type { DeclaredModules } from "./callbacks.ts";
import type { Dispatch } from "./dispatch.ts";
import type { KernelState } from "./kernel_state.ts";

/** `kernel` of a privileged module's context. Nothing here counts work. */
export interface KernelAccess {
  readonly state: KernelState & { readonly isSenderTableFull: boolean };
  readonly parameters: ChainParameters;
  readonly hasher: PairHasher;
  readonly archive: Archive;
  /** CS2: the ids that validators, members, builders, the venue and the active modules are paid at. */
  pinnedIds(): readonly AccountId[];
  isAssetPinned(asset: number): boolean;
  /** CS2: the tests of all modules, for one operation or query. */
  accountPins(): readonly AccountPin[];
  /** CS2: asks about the id at word `at`. Undefined: no module pins ids. */
  ownerPins(): ((words: Uint32Array, at: number) => boolean) | undefined;
}

export type AccountPin = (account: AccountId, asset: number) => boolean;

/** The callbacks `pins` of a declared module, which keep accounts from being evicted (CS2). They must not write. */
export interface Pins {
  isAssetPinned?(asset: number): boolean;
  isOwnerPinned?(words: Uint32Array, at: number): boolean;
  /** Asked once for each eviction, from `emergencyKeysPinned` on. */
  accountPin?(): AccountPin;
}

export function kernelAccessOf(
  archive: Archive,
  { state, runtime, dispatch }: { readonly state: LedgerState; readonly runtime: DeclaredModules; readonly dispatch: Dispatch },
): KernelAccess {
  return {
    state,
    parameters: state.options.genesis.parameters,
    hasher: state.hasher,
    archive,
    pinnedIds() {
      const { validators } = state.upgradedGenesis;
      const members = dispatch.queries.candidates?.().all ?? [];
      return [
        ...[...validators, ...members.map(({ keys }) => keys)].map(({ ed25519PublicKey }) => ed25519PublicKey as string as AccountId),
        ...members.flatMap(({ id, owner }) => [id, owner]),
        ...state.tree.modules.map(({ api }) => moduleAccountOf(api.id)),
        ...dispatch.hooks.flatMap((hooks) => hooks.pinnedIds?.() ?? []),
        ...dispatch.hooks.flatMap((hooks) => hooks.reservedAccount ?? []),
      ];
    },
    isAssetPinned: (asset) => runtime.calleesOf<Pins>("pins").some(({ callbacks }) => callbacks.isAssetPinned?.(asset)),
    accountPins: () =>
      state.changes.emergencyKeysPinned ? runtime.calleesOf<Pins>("pins").flatMap(({ callbacks }) => callbacks.accountPin?.() ?? []) : [],
    ownerPins() {
      const pins = runtime.calleesOf<Pins>("pins").filter(({ callbacks }) => callbacks.isOwnerPinned !== undefined);
      return pins.length === 0 ? undefined : (words, at) => pins.some(({ callbacks }) => callbacks.isOwnerPinned?.(words, at));
    },
  };
}

/** MK38: the module that hosts programs decides whose transfers a program takes. */

import type { AccountId } from "../../types/ids.ts";
import { copyWords } from "../bank/amounts.ts";
import type { RefusesTransfer } from "../bank/payees.ts";
import { ID_WORDS, idText } from "../tables/record_layout.ts";
import type { DeclaredModules } from "./callbacks.ts";
import type { Frame } from "./frame.ts";
import type { ModuleInstance } from "./module_instance.ts";

/** The callbacks `transferGuard` of a declared module. They must not write. */
export interface TransferGuard {
  /** The number of the module's table that has the guarded ids as its keys. Only they are asked about, so other transfers cost no call. */
  readonly table: number;
  takesTransfer(parties: { readonly payee: AccountId; readonly sender: AccountId }): boolean;
}

type Runtime = Pick<DeclaredModules, "calleeOf"> & { readonly frame: Frame; readonly instances: readonly ModuleInstance[] };

/** Undefined unless an active module has a guard. A guard that fails refuses. */
export function transferGuardOf(runtime: Runtime): RefusesTransfer | undefined {
  const guard = runtime.calleeOf<TransferGuard>("transferGuard");
  const owner = runtime.instances.find(({ callbacks }) => "transferGuard" in callbacks);
  const guarded = guard && owner?.stored.stores[guard.callbacks.table];
  if (guard === undefined || guarded === undefined) return undefined;
  const key = new Uint32Array(ID_WORDS);
  return (payees, payeeAt, senders, senderAt) => {
    if (guarded.count === 0) return false;
    copyWords(key, 0, payees, payeeAt, ID_WORDS);
    if (guarded.find(key) === 0) return false;
    const parties = { payee: idText<AccountId>(key, 0), sender: idText<AccountId>(senders, senderAt) };
    return !runtime.frame.suspend(() => guard.ask((callbacks) => callbacks.takesTransfer(parties)));
  };
}

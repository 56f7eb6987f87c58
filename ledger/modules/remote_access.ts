/** Implements `remote` of a module's context: its own assets (MK29), calls as another sender (MK30), and requests for a header (MK31). */

import { gasOfSlots } from "../../types/fees/gas.ts";
import { WORK_PER_GAS } from "../../types/fees/work.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { OPERATION_CODES as CODES } from "../../types/transactions/result_codes.ts";
import { OPERATION_BYTES, OPERATION_FLAG_LINKED, OPERATION_KINDS } from "../../types/transactions/transaction.ts";
import { writeInteger } from "../bank/amounts.ts";
import { accountKey } from "../genesis_state.ts";
import type { LedgerState } from "../ledger_state.ts";
import { ASSET_DECIMALS_MAX } from "../limits.ts";
import { idWords, PENDING } from "../tables/record_layout.ts";
import { isReferenceSafe, OPERATION, PAYLOAD } from "../transactions/transaction_bytes.ts";
import type { TransactionReader } from "../transactions/transaction_reader.ts";
import type { CallRunner, RemoteAccess, RemoteCall } from "./remote.ts";
import type { ModuleRuntime } from "./runtime.ts";

export interface RemoteParts {
  readonly state: LedgerState;
  readonly runtime: ModuleRuntime;
  readonly reader: TransactionReader;
}

export function remoteAccessOf(id: number, parts: RemoteParts): RemoteAccess {
  const { state, runtime } = parts;
  // Modules start before the executor exists.
  const executor = (): CallRunner => runtime.calls as CallRunner;
  return {
    issue: (asset) => issueAsset(state, id, asset),
    hasAsset: (asset) => state.assets.has(asset),
    isOpen: (account, asset) => state.accounts.find(accountKey(account, asset)) !== 0,
    refusesTransfer: ({ payee, sender }) => state.payees.refusesTransfer?.(idWords(payee), 0, idWords(sender), 0) === true,
    call(call) {
      const result = runtime.runNested(() => runCall(call, parts, executor()));
      // GW2: a caller with a cache counts nothing, and would otherwise go on as if the call had been at fault.
      if (result.code === MODULE_CODES.workExceeded) runtime.frame.charge(0);
      return result;
    },
    transaction: () => (runtime.isInCall ? undefined : runtime.frame.transaction) ?? ZERO_HASH,
    gasOf: (slots) => gasOfSlots(slots, 0, slots.length, executor().meter.weights),
    gasPrice: () => BigInt(executor().meter.gasPrice),
    gasLeft: () => runtime.frame.work.callGasLeft,
    countGas(gas) {
      if (state.changes.timersCountAsHooks && runtime.frame.access === "write") executor().meter.countHookGas(gas);
      else executor().meter.countGas(gas);
      runtime.frame.work.countBurnt(gas);
    },
    requestHeader() {
      runtime.isHeaderRequested = true;
    },
  };
}

/** Puts the call into the reader as one linked chain, since every executor reads its sender and operations there. */
function runCall({ sender, nonce, slots }: RemoteCall, { state, runtime, reader }: RemoteParts, executor: CallRunner) {
  const count = slots.length / OPERATION_BYTES;
  // L11: every executor relies on this check of the parser, which a call has not passed.
  for (let slot = 0; slot < count; slot++) if (!isReferenceSafe(slots, slot * OPERATION_BYTES)) return { code: CODES.reservedField, slot };
  const repeated = findRepeatedPend(state, { sender, nonce, slots });
  if (repeated >= 0) return { code: MODULE_CODES.vetoed, slot: repeated };
  const { words, operationCount } = reader;
  const saved = words.slice(0, PAYLOAD.operations + count * OPERATION.words);
  words.set(idWords(sender), PAYLOAD.sender);
  writeInteger(words, PAYLOAD.nonce, nonce);
  const loaded = new Uint8Array(words.buffer, 4 * PAYLOAD.operations, slots.length);
  loaded.set(slots);
  for (let slot = 0, flags = 1; slot < count; slot++, flags += OPERATION_BYTES)
    loaded[flags] = ((loaded[flags] as number) & ~OPERATION_FLAG_LINKED) | (slot < count - 1 ? OPERATION_FLAG_LINKED : 0);
  reader.operationCount = count;
  const work = WORK_PER_GAS * gasOfSlots(slots, 0, slots.length, executor.meter.weights);
  const codes = runtime.frame.work.withOwn(work, () => executor.runRemote()) ?? [CODES.payerNotFound];
  words.set(saved);
  reader.operationCount = operationCount;
  const slot = codes.findIndex((code) => code !== CODES.ok && code !== CODES.linkedOperationFailed);
  return slot < 0 ? { code: CODES.ok, slot: 0 } : { code: codes[slot] as number, slot };
}

/** The slot of a pending transfer whose id exists already, or -1. No nonce window guards a call, and a thaw can repeat its number. */
function findRepeatedPend({ pendings, changes }: LedgerState, { sender, nonce, slots }: RemoteCall): number {
  const key = new Uint32Array(PENDING.keyWords);
  key.set(idWords(sender), PENDING.payer);
  writeInteger(key, PENDING.nonce, nonce);
  for (let slot = 0; slot * OPERATION_BYTES < slots.length; slot++) {
    key[PENDING.index] = slot;
    const kind = slots[slot * OPERATION_BYTES];
    const isPending = kind === OPERATION_KINDS.pend || (kind === OPERATION_KINDS.reserve && changes.bindingReservations);
    if (isPending && pendings.find(key) !== 0) return slot;
  }
  return -1;
}

/** MK29: for the module with this id. */
function issueAsset(state: LedgerState, id: number, { asset, decimals }: Parameters<RemoteAccess["issue"]>[0]): boolean {
  if (decimals > ASSET_DECIMALS_MAX || state.assets.has(asset) || state.isAssetTableFull || state.isAccountTableFull) return false;
  const issuer = accountKey(moduleAccountOf(id), asset);
  state.assets.add({ asset, decimals, issuer, issuerSlot: state.openAccount(issuer, { isIssuer: true }) });
  return true;
}

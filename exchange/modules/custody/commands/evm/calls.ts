/** The calldata of the contract's functions, for relayers, watchers and the owner's multisig. */

import { addressOf, type ContractSettings } from "../../client/contract.ts";
import { EvmError, REFUSALS } from "../../client/evm_error.ts";
import { calldataOf } from "../../crypto/abi.ts";
import type { LogHead } from "../../wire/log.ts";
import { WITNESSES_MAX } from "../../wire/terms.ts";
import type { SignedWithdrawal } from "../../wire/typed_data.ts";
import { loadLibrary } from "./libraries.ts";

export function encodeCall(signature: string, ...args: readonly unknown[]): string {
  const { parseAbi, encodeFunctionData } = loadLibrary("viem/utils");
  return encodeFunctionData({ abi: parseAbi([`function ${signature}`]), args });
}

/** `signatures` are in ascending order of their signers. */
export const requestCall = ({ id, to, amount, count, logHash }: SignedWithdrawal, signatures: readonly string[]): string =>
  encodeCall("request((bytes32,address,uint256,uint64,bytes32),bytes[])", [`0x${id}`, to, amount, count, `0x${logHash}`], signatures);

/** CU61: `signatures` are of `voidTypedDataOf`, in ascending order of their signers. */
export const voidCall = (id: string, signatures: readonly string[]): string =>
  encodeCall("voidWithdrawal(bytes32,bytes[])", `0x${id}`, signatures);

export const payCall = (id: string): string => calldataOf("pay(bytes32)", id);
/** CU32: `id` is the request that a watcher objects to. */
export const pauseCall = (id: string): string => calldataOf("pause(bytes32)", id);

/** The calldata that the contract's owner sends to it. The functions throw EvmError "badInput". */
export const ownerCalls = {
  pause: (): string => pauseCall("0"),
  /** CU33: it drops all pending requests. */
  resume: (): string => calldataOf("resume()"),
  renewWatcher: (watcher: string): string => calldataOf("setWatcher(address,bool)", addressOf(watcher, "A watcher"), true),
  removeWatcher: (watcher: string): string => calldataOf("setWatcher(address,bool)", addressOf(watcher, "A watcher"), false),
  propose: (settings: ContractSettings): string => encodeCall("propose((uint128,uint128,address[]))", settingsTupleOf(settings)),
  cancel: (): string => calldataOf("cancel()"),
  /** CU34: it works for seven days after the proposal's delay. */
  enact: (): string => calldataOf("enact()"),
  /** CU62: it replaces the witnesses at once. This call and those below need the second contract. */
  rotate: (witnesses: readonly string[]): string => encodeCall("replaceWitnesses(address[])", sortedWitnessesOf(witnesses)),
  /** CU63: the owner must have approved the amount at the token. */
  cover: (amount: bigint): string => encodeCall("cover(uint256)", amount),
  proposeMove: (successor: string): string => calldataOf("proposeMove(address)", addressOf(successor, "The successor")),
  move: (): string => calldataOf("move()"),
  /** CU66: it goes to the successor. `entry` is the number of the entry that has moved the funds. */
  takeOver: (entry: number): string => calldataOf("takeOver(uint256)", entry),
  proposeWindDown: ({ root, total, count, logHash }: LogHead & { readonly root: string; readonly total: bigint }): string =>
    calldataOf("proposeWindDown(bytes32,uint128,uint64,bytes32)", root, total, count, logHash),
  cancelExit: (): string => calldataOf("cancelExit()"),
  /** CU70: anybody may send it. */
  sweep: (): string => calldataOf("sweep()"),
};

export function settingsTupleOf({ dailyLimit, depositMin, witnesses }: ContractSettings): readonly unknown[] {
  const isAmount = (amount: bigint): boolean => amount > 0n && amount < 2n ** 128n;
  if (!isAmount(dailyLimit) || !isAmount(depositMin)) throw new EvmError("badInput", REFUSALS.BadSettings);
  return [dailyLimit, depositMin, sortedWitnessesOf(witnesses)];
}

function sortedWitnessesOf(witnesses: readonly string[]): readonly string[] {
  const sorted = witnesses.map((each) => addressOf(each, "A witness")).sort();
  if (sorted.length > 0 && sorted.length <= WITNESSES_MAX && new Set(sorted).size === sorted.length) return sorted;
  throw new EvmError("badInput", REFUSALS.BadSettings);
}

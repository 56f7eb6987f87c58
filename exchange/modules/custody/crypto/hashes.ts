/** CU1: the running hash of the log. CU6: the id of a withdrawal. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { asciiBytes, concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import { encodePayload } from "../../../../types/modules/layout.ts";
import { type Approval, custody, type RecoveryStep } from "../api.ts";
import { encodeEntries, type LogEntry, uint256Of } from "../wire/log.ts";
import type { RepairList } from "../wire/repair_list.ts";
import { addressBytesOf } from "../wire/terms.ts";
import type { Deployment } from "../wire/typed_data.ts";

const ID_PREFIX = asciiBytes("sealstone custody withdrawal");

/** The hash of the empty log. */
export const firstLogHashOf = ({ evmChainId, contract }: Deployment): string =>
  toHex(sha256(concatBytes([uint256Of(BigInt(evmChainId)), addressBytesOf(contract)])));

export const nextLogHashOf = (logHash: string, entry: LogEntry): string =>
  toHex(sha256(concatBytes([fromHex(logHash), encodeEntries([entry])])));

/** The hash after each of the entries, which follow a log with the hash `logHash`. */
export function logHashesOf(logHash: string, entries: readonly LogEntry[]): readonly string[] {
  const hashes: string[] = [];
  for (const entry of entries) hashes.push(nextLogHashOf(hashes.at(-1) ?? logHash, entry));
  return hashes;
}

/** With the log's hash in it, stolen keys cannot use up an id ahead of its record (CU61). The module's version 1 gives none. */
export const withdrawalIdOf = (chainId: string, number: number, logHash = ""): string =>
  toHex(sha256(concatBytes([ID_PREFIX, fromHex(chainId), uint256Of(BigInt(number)), fromHex(logHash)])));

/** CU25: a step names the hash of the next one, so the first hash stands for the whole list. */
export const stepHashOf = (step: RecoveryStep): string => toHex(sha256(encodePayload(custody.operations.recover, step)));

/** What witnesses send to approve the list, and the operations that then carry it out. */
export function linkSteps({ progress, deficitMax, unbacked, steps }: RepairList): {
  readonly approval: Approval;
  readonly linked: readonly RecoveryStep[];
} {
  const reversed: RecoveryStep[] = [];
  let nextStep: string = ZERO_HASH;
  for (const step of steps.toReversed()) {
    reversed.push({ ...step, nextStep });
    nextStep = stepHashOf({ ...step, nextStep });
  }
  return { approval: { progress, firstStep: nextStep, deficitMax, unbacked }, linked: reversed.toReversed() };
}

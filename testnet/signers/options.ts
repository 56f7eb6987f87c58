/** The options `--signers` and `--standby` of `testnet up` (TN43). */

import { usageFailure } from "../../command/failure.ts";
import type { OptionValues } from "../../command/options.ts";

export interface SignersPlan {
  /** Whether each of those validators has a second node. */
  readonly hasStandby: boolean;
  /** Left out: all validators have a signer. */
  readonly validators?: readonly number[];
  /** Left out: the signer's default. */
  readonly leaseMs?: number;
}

export interface SignersChoice {
  /** Left out: all keys are local. */
  readonly signers?: SignersPlan | undefined;
}

export const SIGNERS_OPTIONS = {
  signers: { type: "boolean", about: "keep each validator's keys in a remote signer; faults name that of validator 0 as signer0" },
  standby: { type: "boolean", about: "with --signers: give each validator a second node; faults name them as active0 and standby0" },
} as const;

/** Throws CommandFailure "usage". */
export function signersOf({ signers, standby }: OptionValues<typeof SIGNERS_OPTIONS>): SignersChoice {
  if (standby === true && signers !== true) throw usageFailure("--standby needs --signers: two nodes can share only a signer's keys");
  return signers === true ? { signers: { hasStandby: standby === true } } : {};
}

/** Whether a typed command names a node by its role, or a signer. */
export const namesRole = (words: readonly string[]): boolean => words.some((word) => /\b(active|standby|signer)\d/i.test(word));

/** TH1: how many threads a node starts, and for which parts. */

import { availableParallelism } from "node:os";
import process from "node:process";
import { usageFailure } from "../../command/failure.ts";

/** With `"threads": n`, the first n get a thread each, and the others share the main thread. */
export const THREAD_NAMES = ["ledger", "history", "admission"] as const;
export type ThreadName = (typeof THREAD_NAMES)[number];

/** A testnet gives each node its share of the machine in this variable. */
export const CORES_VARIABLE = "SEALSTONE_CORES";
const VERIFIERS_MAX = 8;

export function ownCores(): number {
  const given = process.env[CORES_VARIABLE] ?? "";
  if (given === "") return availableParallelism();
  if (!/^[1-9]\d{0,3}$/.test(given)) throw usageFailure(`${CORES_VARIABLE} must be from 1 to 9999, not ${JSON.stringify(given)}`);
  return Number(given);
}

/** The main thread and one verifier fill two cores. From four on, the threads seldom wait for each other's core. */
export const defaultThreads = (cores: number): number => (cores >= 4 ? THREAD_NAMES.length : Math.max(0, cores - 2));

/** Half of the cores, since the other threads need the rest. */
export const defaultVerifiers = (cores: number): number => Math.min(VERIFIERS_MAX, Math.max(1, Math.floor(cores / 2)));

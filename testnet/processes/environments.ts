/** The cores, time zone and locale of each node of a cluster (TN50, TN51). They depend on the node's number and on no seed, so a restart
 *  and a repeated run have the same. */

import process from "node:process";
import { CORES_VARIABLE, defaultThreads, ownCores } from "../../node/threads/count.ts";

export interface ValidatorEnvironment {
  readonly validator: number;
  /** As `threads` in a node's configuration. */
  readonly threads: number;
  readonly timeZone: string;
  readonly locale: string;
}

export interface CoreSharing {
  /** Validators and builders. */
  readonly nodes: number;
  /** TN50: some nodes have all threads and the others none, whatever their share of the machine is. */
  readonly mixesThreads: boolean;
}

/** TN51: one offset is no whole hour, and the last two zones never have the same date. German swaps the separators of numbers, Turkish
 *  has another capital of "i", and Egyptian Arabic has other digits. */
const SETTINGS = [
  { timeZone: "UTC", locale: "en-US" },
  { timeZone: "Asia/Kathmandu", locale: "de-DE" },
  { timeZone: "Pacific/Kiritimati", locale: "tr-TR" },
  { timeZone: "Pacific/Pago_Pago", locale: "ar-EG" },
] as const;

/** TH1: a node starts all threads from this many cores on, and none up to that many. */
const ALL_THREADS_CORES_MIN = 4;
const NO_THREADS_CORES_MAX = 2;

/** The variables that a node gets on top of the inherited ones. */
export function variablesOf(node: number, sharing: CoreSharing): Readonly<Record<string, string>> {
  const { timeZone, locale } = settingsOf(node);
  return { [CORES_VARIABLE]: String(coresOf(node, sharing)), TZ: timeZone, LANG: `${locale.replace("-", "_")}.UTF-8` };
}

/** This process's variables, without those that override `LANG`. A node gets no `LC_ALL`, because bash warns in the log if that names a
 *  locale which is not installed. `--input-type` describes the entry of the program that embeds the testnet, and Node starts no file
 *  with it. */
export function inheritedVariables(): Readonly<Record<string, string | undefined>> {
  const { NODE_OPTIONS: flags, ...others } = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("LC_")));
  return flags === undefined ? others : { ...others, NODE_OPTIONS: flags.replace(/--input-type[= ]\S+/g, "") };
}

/** What the validators of a chaos run have. Builders change only the number of signature workers, so they are not counted. */
export const chaosEnvironments = (validators: number): readonly ValidatorEnvironment[] =>
  Array.from({ length: validators }, (_, validator) => ({
    validator,
    threads: defaultThreads(coresOf(validator, { nodes: validators, mixesThreads: true })),
    ...settingsOf(validator),
  }));

/** One line, for the start of a run. */
export function describeThreads(environments: readonly ValidatorEnvironment[]): string {
  const groups = [...Map.groupBy(environments, ({ threads }) => threads)].map(
    ([threads, own]) => `${threads === 0 ? "none" : threads} on ${own.map(({ validator }) => `V${validator}`).join(", ")}`,
  );
  return `threads: ${groups.join("; ")}${areCoresGiven() ? ` (set by ${CORES_VARIABLE})` : ""}`;
}

const settingsOf = (node: number) => SETTINGS[node % SETTINGS.length] ?? SETTINGS[0];

const areCoresGiven = (): boolean => (process.env[CORES_VARIABLE] ?? "") !== "";

function coresOf(node: number, { nodes, mixesThreads }: CoreSharing): number {
  if (areCoresGiven()) return ownCores();
  const share = Math.max(1, Math.floor(ownCores() / nodes));
  if (!mixesThreads) return share;
  // Mixed runtimes alternate, so this gives each runtime a node with threads and one without.
  const hasThreads = node % 4 === 0 || node % 4 === 3;
  return hasThreads ? Math.max(share, ALL_THREADS_CORES_MIN) : Math.min(share, NO_THREADS_CORES_MAX);
}

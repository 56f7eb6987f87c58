/** Detects a second process with this validator's key. Validators keep the first link for as long as it lives (p2p/peers/peer_table.ts),
 *  and notify both processes. A process exits if the validators that reject it outweigh those linked with it. It cannot reach a quorum,
 *  so if it has just started it has signed nothing (R16). One lying validator cannot stop it: that takes more than a third of the weight. */

import type { DuplicateNode } from "../../p2p/interface.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { Logger } from "../operator/logger.ts";

/** A duplicate node that keeps reconnecting is logged once in this interval. */
const REPEAT_MS = 60_000;
/** The number of hosts that one validator may report in that interval, since a Byzantine one can invent any number. */
const HOSTS_MAX = 4;

export interface DuplicateNodes {
  onDuplicate(duplicate: DuplicateNode): void;
  /** The validator has accepted us after all, so the other process is gone. */
  onLinkUp(validator: ValidatorIndex): void;
}

export function createDuplicateNodes(options: {
  /** The weights in the current epoch, by link number. */
  readonly weights: () => readonly number[];
  /** Validators at the other ends of our links. */
  readonly linked: () => readonly ValidatorIndex[];
  /** Whether this process has passed its startup double-sign check, and so may have signed (R16). */
  readonly mayHaveSigned: () => boolean;
  readonly elapsedMs: () => number;
  readonly log: Pick<Logger, "warn">;
  /** Called at most once, when another process was first and this one must exit. */
  readonly onTaken: (message: string) => void;
}): DuplicateNodes {
  const { log } = options;
  const refused = new Map<ValidatorIndex, string | undefined>();
  const named = new Map<string, { readonly by: ValidatorIndex; readonly atMs: number }>();
  let isTaken = false;

  function warn(by: ValidatorIndex, address: string | undefined): void {
    // The port changes with each attempt.
    const host = hostOf(address);
    const atMs = options.elapsedMs();
    for (const [old, entry] of named) if (atMs - entry.atMs >= REPEAT_MS) named.delete(old);
    const isTooMany = [...named.values()].filter((entry) => entry.by === by).length >= HOSTS_MAX;
    if (named.has(host) || isTooMany) return;
    named.set(host, { by, atMs });
    const what = "another process runs with this validator's key and tried to take its links";
    log.warn({ from: address, toldBy: `v${by}` }, `${what}, from ${host}; it was refused and signs nothing: stop it there`);
  }

  function refuse(by: ValidatorIndex, address: string | undefined): void {
    refused.set(by, address);
    const weights = options.weights();
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    const weightOf = (validators: readonly ValidatorIndex[]): number => validators.reduce((sum, index) => sum + (weights[index] ?? 0), 0);
    const weight = weightOf([...refused.keys()]);
    if (isTaken || 3 * weight <= total || weight <= weightOf(options.linked())) return;
    isTaken = true;
    const hosts = [...new Set([...refused.values()].map(hostOf))].join(" and ");
    const names = [...refused.keys()].sort((left, right) => left - right).map((index) => `v${index}`);
    // A node that lost its links for a while may find that another process has replaced it.
    const end = options.mayHaveSigned()
      ? "this one ends; keep its data directory, which knows what it has signed"
      : "this one ends and has signed nothing";
    options.onTaken(
      `another process runs with this validator's key, from ${hosts}, and ${names.join(", ")} were linked with it first; ${end}. ` +
        "It is the operator's move: if the validator is to run here, stop the other process first; if this was to be another validator, give it a key of its own",
    );
  }

  return {
    onDuplicate({ type, by, address }) {
      if (type === "rival") warn(by, address);
      else refuse(by, address);
    },
    onLinkUp: (validator) => void refused.delete(validator),
  };
}

/** "/ip4/10.0.0.5/tcp/41234" → "10.0.0.5". */
const hostOf = (address: string | undefined): string => address?.split("/")[2] ?? "an unknown address";

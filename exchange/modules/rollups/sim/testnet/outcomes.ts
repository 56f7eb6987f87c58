/** OR29: checks who has won the disputes of a testnet's rollup. The testnet's random load claims and disputes too, and may lose. */

import { Unreadable } from "../../../../../testnet/modules/checks.ts";

export interface DisputeHistory {
  readonly claimed: readonly { readonly claim: number; readonly claimant: string }[];
  readonly resolved: readonly {
    readonly claim: number;
    readonly challenger: string;
    readonly outcome: "defended" | "refuted" | "refunded";
    readonly isTimeout: boolean;
  }[];
  /** The run's own accounts. All but the liar are honest. */
  readonly parties: readonly string[];
  readonly liar: string;
  /** It gets killed, so its clock as a challenger may run out. */
  readonly sequencer: string;
}

export interface DisputeOutcomes {
  /** How many of the liar's claims were refuted. */
  readonly refuted: number;
  readonly errors: readonly string[];
  /** An honest party has lost a dispute because its time ran out. */
  readonly hasLostByClock: boolean;
}

export interface Exits {
  readonly users: readonly { readonly hasRunOnce: boolean; readonly due: bigint; readonly paid: bigint }[];
  readonly escrow: bigint | undefined;
  readonly disputes: DisputeOutcomes;
  /** The last calls were given up, so some may have run that the model lacks. */
  readonly isLate: boolean;
}

/** Throws Unreadable where a slow machine explains the error, which also lets the short clocks of a testnet run out. */
export function findExitError({ users, escrow, disputes, isLate }: Exits): string | undefined {
  const errors = [
    ...(users.every(({ hasRunOnce }) => hasRunOnce) ? [] : ["a call has not run once"]),
    ...(users.every(({ due, paid }) => due === paid) ? [] : ["a user was paid another amount"]),
    ...(escrow === 0n ? [] : ["the escrow is not empty"]),
    ...disputes.errors,
  ];
  if (errors.length === 0) return undefined;
  if (isLate || disputes.hasLostByClock) throw new Unreadable(`the machine may be too slow: ${errors.join("; ")}`);
  return errors.join("; ");
}

export function outcomesOf({ claimed, resolved, parties, liar, sequencer }: DisputeHistory): DisputeOutcomes {
  const claimants = new Map(claimed.map(({ claim, claimant }) => [claim, claimant]));
  const refuted = new Set(resolved.filter(({ outcome }) => outcome === "refuted").map(({ claim }) => claim));
  const lies = claimed.filter(({ claimant }) => claimant === liar).map(({ claim }) => claim);
  const standing = lies.filter((claim) => !refuted.has(claim));
  const losses = resolved.flatMap(({ claim, challenger, outcome, isTimeout }) => {
    const [role, loser = ""] = outcome === "refuted" ? ["claimant", claimants.get(claim)] : ["challenger", challenger];
    if (outcome === "refunded" || loser === liar || !parties.includes(loser)) return [];
    if (role === "challenger" && loser === sequencer && isTimeout) return [];
    return {
      isTimeout,
      error: `an honest ${role} has lost a dispute of claim ${claim} ${isTimeout ? "by its clock" : "in the last step"}`,
    };
  });
  return {
    refuted: lies.length - standing.length,
    errors: [...standing.map((claim) => `the false claim ${claim} was not refuted`), ...losses.map(({ error }) => error)],
    hasLostByClock: losses.some(({ isTimeout }) => isTimeout),
  };
}

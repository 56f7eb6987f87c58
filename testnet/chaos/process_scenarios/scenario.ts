/** A drill that no scenario file can say, since it is about processes: which there are, and from which code they run. Each has a file here and a line in
 *  `all.ts`. */

import type { ChaosRun } from "../../control/live_testnet.ts";
import type { LiveStatus } from "../../control/status.ts";

export interface ProcessScenario {
  readonly name: string;
  /** What it proves, as a scenario file begins with it. */
  readonly purpose: string;
  readonly validators: number;
  /** Takes a checkout of an older release, `--from DIR`. */
  readonly takesCheckout: boolean;
  /** What the testnet is told before it starts, and what happens then. */
  prepare(checkout: string | undefined): {
    readonly drill?: Partial<ChaosRun>;
    /** Throws CommandFailure for what does not hold. */
    readonly tell: (stage: Stage) => Promise<void>;
  };
}

export interface Stage {
  /** Tells the testnet one command after the other, under a name for people. Returns the last answer. */
  act(label: string, validators: readonly number[], ...commands: readonly object[]): Promise<unknown>;
  status(): Promise<LiveStatus>;
  /** Until all validators have what was final when this was asked, and something new is. Throws CommandFailure "liveness" where it takes too long. */
  goOn(): Promise<void>;
}

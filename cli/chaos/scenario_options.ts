/** The options and the result of `runScenario`. */

import type { Checker } from "../../chaos/history/checker.ts";
import type { History } from "../../chaos/history/history.ts";
import type { Verdict } from "../../chaos/verdict/verdict.ts";
import type { CustomFault } from "../../testnet/faults/definition.ts";
import type { ScenarioClient, ScenarioCluster } from "../../testnet/scenarios/recorded/suite.ts";

/** Files are paths or file URLs. A relative path starts at the working directory. */
export interface ScenarioOptions<Input = unknown, Output = unknown> {
  /** A built-in scenario's name, a YAML or JSON file, or an object with the content of such a file. */
  readonly scenario: string | URL | Readonly<Record<string, unknown>>;
  /** Up to 64 functions, which run side by side from the first fault until after the heal. They are then the only users of the
   *  application: no random operations are sent. */
  readonly clients?: readonly ScenarioClient[] | undefined;
  /** Each gets the history of the clients' calls, and appears in the verdict as `history.NAME`. */
  readonly checkers?: Readonly<Record<string, Checker<Input, Output>>> | undefined;
  /** Your own faults from `defineFault`. The scenario schedules each by its name, as in `{ type: "custom", name: "dropDatabase" }`. */
  readonly faults?: Readonly<Record<string, CustomFault>> | undefined;
  /** Is awaited once blocks are final, before clients and faults begin. Start your own services here. */
  readonly setUp?: ((cluster: ScenarioCluster) => unknown) | undefined;
  /** Each call waits for a random time up to this before it is invoked. Defaults to 100. */
  readonly pauseMsMax?: number | undefined;
  /** A call that takes longer is given up, and its outcome is unknown. Defaults to 30,000. */
  readonly callDeadlineMs?: number | undefined;
  /** The file of your own application. */
  readonly application?: string | URL | undefined;
  /** The file of your own builder. */
  readonly builder?: string | URL | undefined;
  /** A built-in module that genesis activates. */
  readonly module?: string | undefined;
  /** Overrides the scenario's seed. */
  readonly seed?: number | undefined;
  /** The runtime of the validators. Defaults to that of the caller. */
  readonly runtime?: "node" | "deno" | "mixed" | undefined;
  readonly finality?: "standard" | "fast" | undefined;
  /** Accepts a run that violated nothing, but did not test all that it was to test. */
  readonly allowInconclusive?: boolean | undefined;
  /** Keeps the logs, stores and trace of a run that passes, as a failed run does. */
  readonly keep?: boolean | undefined;
  /** Writes an HTML page with the verdict, a timeline and the calls of each violation to this file. */
  readonly report?: string | URL | undefined;
  /** Writes the verdict as JUnit XML to this file. */
  readonly junit?: string | URL | undefined;
  /** Writes the history in Jepsen's format to this file. */
  readonly history?: string | URL | undefined;
  /** Receives the lines that `sealstone chaos` would print. Without it nothing is printed. */
  readonly onProgress?: ((text: string) => void) | undefined;
  /** Ends the run without a verdict, and rejects with its reason. */
  readonly signal?: AbortSignal | undefined;
}

export interface ScenarioRun {
  readonly verdict: Verdict;
  /** The verdict for people, as the command prints it. */
  readonly text: string;
  /** Empty without clients. */
  readonly history: History;
  /** The directory with logs, stores, trace and history, if the run was kept. */
  readonly keptDirectory: string | undefined;
}

/** What `runScenario` and `simulate` reject with if a check is violated, or the run is inconclusive. Its message is the verdict. */
export class ScenarioFailure extends Error {
  override readonly name = "ScenarioFailure";
  /** It is not enumerable, since test runners would print the whole history. */
  declare readonly run: ScenarioRun;

  constructor(run: ScenarioRun) {
    const { text, keptDirectory } = run;
    super(keptDirectory === undefined || text.includes(keptDirectory) ? text : `${text}\n  kept: ${keptDirectory}`);
    Object.defineProperty(this, "run", { value: run });
  }
}

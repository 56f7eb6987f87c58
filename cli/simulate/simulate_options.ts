/** The options of the function `simulate`. */

/** Those of `sealstone simulate`. Files are paths or file URLs, and a relative path starts at the working directory. */
export interface SimulationOptions {
  /** A built-in scenario's name, a YAML or JSON file, or an object with the content of such a file. Without it, each seed draws one. */
  readonly scenario?: string | URL | Readonly<Record<string, unknown>> | undefined;
  readonly seed?: number | undefined;
  /** Seeds 1 to this number, or a range such as "5..9". Defaults to the scenario's own seed, or else to 100. */
  readonly seeds?: number | `${number}..${number}` | undefined;
  /** The file of your own application. */
  readonly application?: string | URL | undefined;
  /** The file of your own builder. */
  readonly builder?: string | URL | undefined;
  /** A built-in module that genesis activates. */
  readonly module?: string | undefined;
  readonly finality?: "standard" | "fast" | undefined;
  /** The most threads that run seeds. Defaults to all cores. */
  readonly cores?: number | undefined;
  /** Uses real signatures, encryption and codecs instead of fast test doubles. */
  readonly bls?: boolean | undefined;
  /** Reduces a failure to a minimal scenario, and writes that to the working directory. */
  readonly shrink?: boolean | undefined;
  /** Runs the remaining seeds after a failure. */
  readonly keepGoing?: boolean | undefined;
  /** Accepts a run that violated nothing, but did not test all that it was to test. */
  readonly allowInconclusive?: boolean | undefined;
  /** Keeps the scenario and the trace of the last run, as a failed run does. */
  readonly keep?: boolean | undefined;
  /** Writes the failing run, or else the last one, as an HTML page to this file. */
  readonly report?: string | URL | undefined;
  /** Writes the results as JUnit XML to this file. */
  readonly junit?: string | URL | undefined;
  /** Receives the lines that the command would print. Without it nothing is printed. */
  readonly onProgress?: ((text: string) => void) | undefined;
  /** Ends the run before its next seed, and rejects with its reason. */
  readonly signal?: AbortSignal | undefined;
}

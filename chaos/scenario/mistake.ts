/** What is wrong with a scenario, for the reader and its checks. */

/** `path`: where in the file, as `faults[2].when.atMs`. */
export interface Mistake {
  readonly path: string;
  readonly message: string;
}

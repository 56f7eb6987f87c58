/** Test files that only the long gate runs: those that take more than a few seconds on Node, or need a program that `npm ci` does not install. */

export const LONG_TESTS: readonly string[] = [];

/** The ledger that tests and benchmarks of margin share. It stands in `sim`, since comparisons with a model use it too. */

export * from "../sim/fixture.ts";

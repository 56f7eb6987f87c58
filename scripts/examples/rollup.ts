/** A released path. */ import "../../examples/rollup.ts";

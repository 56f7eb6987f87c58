/** A released path. */ import "../../exchange/examples/rollup.ts";

/** A released path. */ import "../../exchange/examples/backstop.ts";

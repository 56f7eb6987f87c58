/** A released path. */ import "../../examples/backstop.ts";

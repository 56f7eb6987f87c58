/** A released path. */ import "../../examples/market_maker.ts";

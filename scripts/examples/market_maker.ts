/** A released path. */ import "../../exchange/examples/market_maker.ts";

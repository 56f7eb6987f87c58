/** A released path. */ export * from "../../exchange/modules/oracles/client/feed_change.ts";

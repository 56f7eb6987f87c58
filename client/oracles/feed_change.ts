/** A released path. */ export * from "../../modules/oracles/client/feed_change.ts";

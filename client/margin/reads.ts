/** A released path. */ export * from "../../modules/margin/client/reads.ts";

/** A released path. */ export * from "../../modules/margin/client/index.ts";

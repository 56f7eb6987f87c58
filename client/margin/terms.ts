/** A released path. */ export * from "../../modules/margin/client/terms.ts";

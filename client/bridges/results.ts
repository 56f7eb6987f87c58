/** A released path. */ export * from "../../modules/bridges/client/results.ts";

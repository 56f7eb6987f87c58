/** A released path. */ export * from "../../modules/bridges/client/index.ts";

/** A released path. */ export * from "../../modules/options/client/index.ts";

/** A released path. */ export * from "../../modules/validity/client/index.ts";

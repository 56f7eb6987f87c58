/** A released path. */ export * from "../../modules/lending/client/index.ts";

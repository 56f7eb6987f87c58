/** A released path. */ export * from "../../modules/lending/client/context.ts";

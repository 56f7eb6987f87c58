/** A released path. */ export * from "../../modules/options/client/context.ts";

/** A released path. */ export * from "../../modules/validity/client/context.ts";

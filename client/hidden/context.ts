/** A released path. */ export * from "../../modules/hidden/client/context.ts";

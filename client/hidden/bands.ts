/** A released path. */ export * from "../../modules/hidden/client/bands.ts";

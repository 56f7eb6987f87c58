/** A released path. */ export * from "../../modules/hidden/client/proven.ts";

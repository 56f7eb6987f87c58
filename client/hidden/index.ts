/** A released path. */ export * from "../../modules/hidden/client/index.ts";

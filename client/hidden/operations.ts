/** A released path. */ export * from "../../modules/hidden/client/operations.ts";

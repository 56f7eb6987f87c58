/** A released path. */ export * from "../../modules/hidden/client/accounts.ts";

/** A released path. */ export * from "../../modules/margin/client/accounts.ts";

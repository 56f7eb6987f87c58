/** A released path. */ export * from "../../modules/options/client/vaults.ts";

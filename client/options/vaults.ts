/** A released path. */ export * from "../../exchange/modules/options/client/vaults.ts";

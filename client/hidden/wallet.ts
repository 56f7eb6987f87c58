/** A released path. */ export * from "../../modules/hidden/client/wallet.ts";

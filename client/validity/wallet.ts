/** A released path. */ export * from "../../modules/validity/client/wallet.ts";

/** A released path. */ export * from "../../modules/hidden/client/offers.ts";

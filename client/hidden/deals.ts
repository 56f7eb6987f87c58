/** A released path. */ export * from "../../modules/hidden/client/deals.ts";

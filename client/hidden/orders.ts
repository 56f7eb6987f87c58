/** A released path. */ export * from "../../modules/hidden/client/orders.ts";

/** A released path. */ export * from "../../modules/margin/client/orders.ts";

/** A released path. */ export * from "../../modules/validity/client/payments.ts";

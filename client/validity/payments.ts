/** A released path. */ export * from "../../exchange/modules/validity/client/payments.ts";

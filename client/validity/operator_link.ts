/** A released path. */ export * from "../../exchange/modules/validity/client/operator_link.ts";

/** A released path. */ export * from "../../modules/validity/client/operator_link.ts";

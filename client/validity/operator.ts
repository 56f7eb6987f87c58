/** A released path. */ export * from "../../modules/validity/client/operator.ts";

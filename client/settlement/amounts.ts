/** A released path. */ export * from "../../modules/settlement/client/amounts.ts";

/** A released path. */ export * from "../../modules/settlement/client/index.ts";

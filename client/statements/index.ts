/** A released path. */ export * from "../../modules/statements/client/index.ts";

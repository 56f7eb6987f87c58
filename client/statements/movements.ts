/** A released path. */ export * from "../../modules/statements/client/movements.ts";

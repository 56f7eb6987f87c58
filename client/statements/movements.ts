/** A released path. */ export * from "../../exchange/modules/statements/client/movements.ts";

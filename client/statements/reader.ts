/** A released path. */ export * from "../../exchange/modules/statements/client/reader.ts";

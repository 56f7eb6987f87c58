/** A released path. */ export * from "../../modules/statements/client/reader.ts";

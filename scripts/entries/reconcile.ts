/** A released path. */ export * from "../../modules/statements/commands/entry.ts";

/** A released path. */ export * from "../../exchange/modules/statements/commands/entry.ts";

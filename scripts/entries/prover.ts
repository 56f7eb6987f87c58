/** A released path. */ export * from "../../exchange/modules/validity/commands/entry.ts";

/** A released path. */ export * from "../../modules/validity/commands/entry.ts";

/** A released path. */ export * from "../../modules/channels/commands/entry.ts";

/** A released path. */ export * from "../../exchange/modules/channels/commands/entry.ts";

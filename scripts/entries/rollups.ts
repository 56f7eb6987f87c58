/** A released path. */ export * from "../../exchange/modules/rollups/commands/entry.ts";

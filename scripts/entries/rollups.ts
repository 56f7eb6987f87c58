/** A released path. */ export * from "../../modules/rollups/commands/entry.ts";

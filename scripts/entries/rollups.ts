/** The entry `sealstone/rollups`. */

export * from "../../exchange/modules/rollups/commands/entry.ts";

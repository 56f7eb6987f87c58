/** The entry `sealstone/channels`. */

export * from "../../exchange/modules/channels/commands/entry.ts";

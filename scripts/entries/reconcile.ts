/** The entry `sealstone/reconcile`. */

export * from "../../exchange/modules/statements/commands/entry.ts";

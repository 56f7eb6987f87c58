/** The entry `sealstone/prover`. */

export * from "../../exchange/modules/validity/commands/entry.ts";

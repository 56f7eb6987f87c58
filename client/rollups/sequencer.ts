/** A released path. */ export * from "../../modules/rollups/client/sequencer.ts";

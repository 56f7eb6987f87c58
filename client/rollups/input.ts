/** A released path. */ export * from "../../modules/rollups/client/input.ts";

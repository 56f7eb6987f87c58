/** A released path. */ export * from "../../modules/rollups/client/index.ts";

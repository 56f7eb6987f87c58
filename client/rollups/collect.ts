/** A released path. */ export * from "../../modules/rollups/client/collect.ts";

/** A released path. */ export * from "../../exchange/modules/rollups/client/index.ts";

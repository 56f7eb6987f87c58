/** A released path. */ export * from "../../modules/rollups/client/connection.ts";

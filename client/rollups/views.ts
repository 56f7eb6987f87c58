/** A released path. */ export * from "../../modules/rollups/client/views.ts";

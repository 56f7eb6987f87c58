/** A released path. */ export * from "../../exchange/modules/rollups/client/views.ts";

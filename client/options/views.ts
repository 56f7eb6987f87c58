/** A released path. */ export * from "../../exchange/modules/options/client/views.ts";

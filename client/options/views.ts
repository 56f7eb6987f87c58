/** A released path. */ export * from "../../modules/options/client/views.ts";

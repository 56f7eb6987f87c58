/** A released path. */ export * from "../../modules/bridges/client/views.ts";

/** A released path. */ export * from "../../modules/hidden/client/views.ts";

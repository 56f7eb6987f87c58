/** A released path. */ export * from "../../modules/margin/client/views.ts";

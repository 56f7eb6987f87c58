/** A released path. */ export * from "../../modules/guards/client/views.ts";

/** A released path. */ export * from "../../modules/venue/client/views.ts";

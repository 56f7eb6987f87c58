/** A released path. */ export * from "../../modules/channels/client/views.ts";

/** A released path. */ export * from "../../modules/channels/client/view.ts";

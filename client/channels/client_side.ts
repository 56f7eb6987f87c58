/** A released path. */ export * from "../../modules/channels/client/client_side.ts";

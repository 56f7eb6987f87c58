/** A released path. */ export * from "../../modules/channels/client/requests.ts";

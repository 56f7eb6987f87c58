/** A released path. */ export * from "../../modules/channels/client/served.ts";

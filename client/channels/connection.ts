/** A released path. */ export * from "../../modules/channels/client/connection.ts";

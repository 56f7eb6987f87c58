/** A released path. */ export * from "../../modules/channels/client/socket_link.ts";

/** A released path. */ export * from "../../exchange/modules/channels/client/socket_link.ts";

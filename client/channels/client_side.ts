/** A released path. */ export * from "../../exchange/modules/channels/client/client_side.ts";

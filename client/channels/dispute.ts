/** A released path. */ export * from "../../exchange/modules/channels/client/dispute.ts";

/** A released path. */ export * from "../../modules/channels/client/dispute.ts";

/** A released path. */ export * from "../../modules/channels/client/adapters.ts";

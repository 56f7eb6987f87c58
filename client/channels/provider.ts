/** A released path. */ export * from "../../modules/channels/client/provider.ts";

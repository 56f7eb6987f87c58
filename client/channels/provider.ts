/** A released path. */ export * from "../../exchange/modules/channels/client/provider.ts";

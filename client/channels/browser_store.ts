/** A released path. */ export * from "../../exchange/modules/channels/client/browser_store.ts";

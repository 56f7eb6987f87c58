/** A released path. */ export * from "../../modules/channels/client/browser_store.ts";

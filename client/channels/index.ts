/** A released path. */ export * from "../../modules/channels/client/index.ts";

/** A released path. */ export * from "../../modules/channels/client/records.ts";

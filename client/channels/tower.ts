/** A released path. */ export * from "../../modules/channels/client/tower.ts";

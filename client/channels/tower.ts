/** A released path. */ export * from "../../exchange/modules/channels/client/tower.ts";

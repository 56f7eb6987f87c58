/** A released path. */ export * from "../../modules/bridges/client/packets.ts";

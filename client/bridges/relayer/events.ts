/** A released path. */ export * from "../../../modules/bridges/client/relayer/events.ts";

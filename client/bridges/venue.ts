/** A released path. */ export * from "../../modules/bridges/client/venue.ts";

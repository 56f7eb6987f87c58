/** A released path. */ export * from "../../modules/options/client/venue.ts";

/** A released path. */ export * from "../../modules/margin/client/venue.ts";

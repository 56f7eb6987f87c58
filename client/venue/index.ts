/** A released path. */ export * from "../../modules/venue/client/index.ts";

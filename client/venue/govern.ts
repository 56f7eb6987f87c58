/** A released path. */ export * from "../../modules/venue/client/govern.ts";

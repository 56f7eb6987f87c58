/** A released path. */ export * from "../../exchange/modules/venue/client/govern.ts";

/** A released path. */ export * from "../../modules/channels/client/errors.ts";

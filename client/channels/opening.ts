/** A released path. */ export * from "../../modules/channels/client/opening.ts";

/** A released path. */ export * from "../../modules/margin/client/context.ts";

/** A released path. */ export * from "../../modules/guards/client/context.ts";

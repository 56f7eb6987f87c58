/** A released path. */ export * from "../../modules/guards/client/index.ts";

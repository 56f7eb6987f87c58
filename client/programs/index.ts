/** A released path. */ export * from "../../modules/programs/client/index.ts";

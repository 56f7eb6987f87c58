/** A released path. */ export * from "../../modules/programs/client/reads.ts";

/** A released path. */ export * from "../../modules/programs/client/calls.ts";

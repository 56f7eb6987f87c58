/** A released path. */ export * from "../../examples/names.ts";

/** A released path. */ export * from "../modules/amounts.ts";

/** A released path. */ export * from "../../examples/auction.ts";

/** A released path. */ export * from "../../modules/bridges/client/pairing.ts";

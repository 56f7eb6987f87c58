/** A released path. */ export * from "../../exchange/modules/bridges/client/results.ts";

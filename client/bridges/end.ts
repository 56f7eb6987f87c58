/** A released path. */ export * from "../../modules/bridges/client/end.ts";

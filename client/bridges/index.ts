/** A released path. */ export * from "../../exchange/modules/bridges/client/index.ts";

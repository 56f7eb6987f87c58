/** A released path. */ export * from "../../exchange/modules/margin/client/index.ts";

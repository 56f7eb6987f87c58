/** A released path. */ export * from "../../exchange/modules/lending/client/index.ts";

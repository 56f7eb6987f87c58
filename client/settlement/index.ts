/** A released path. */ export * from "../../exchange/modules/settlement/client/index.ts";

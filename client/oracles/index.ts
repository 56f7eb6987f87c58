/** A released path. */ export * from "../../exchange/modules/oracles/client/index.ts";

/** A released path. */ export * from "../../modules/oracles/client/index.ts";

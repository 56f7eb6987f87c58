/** A released path. */ export * from "../../modules/namespaces/client/index.ts";

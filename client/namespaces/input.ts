/** A released path. */ export * from "../../modules/namespaces/client/input.ts";

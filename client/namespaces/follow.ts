/** A released path. */ export * from "../../modules/namespaces/client/follow.ts";

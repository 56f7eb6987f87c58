/** A released path. */ export * from "../../modules/namespaces/client/page.ts";

/** A released path. */ export * from "../../exchange/modules/bridges/client/views.ts";

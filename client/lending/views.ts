/** A released path. */ export * from "../../modules/lending/client/views.ts";

/** A released path. */ export * from "../../exchange/modules/lending/client/views.ts";

/** A released path. */ export * from "../../exchange/modules/guards/client/views.ts";

/** A released path. */ export * from "../../exchange/modules/channels/client/views.ts";

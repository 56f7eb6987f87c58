/** A released path. */ export * from "../../exchange/modules/options/client/context.ts";

/** A released path. */ export * from "../../exchange/modules/programs/client/index.ts";

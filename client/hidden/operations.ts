/** A released path. */ export * from "../../exchange/modules/hidden/client/operations.ts";

/** A released path. */ export * from "../../exchange/modules/programs/client/calls.ts";

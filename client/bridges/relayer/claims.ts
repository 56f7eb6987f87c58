/** A released path. */ export * from "../../../modules/bridges/client/relayer/claims.ts";

/** A released path. */ export * from "../../../exchange/modules/bridges/client/relayer/forks.ts";

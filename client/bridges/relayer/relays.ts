/** A released path. */ export * from "../../../exchange/modules/bridges/client/relayer/relays.ts";

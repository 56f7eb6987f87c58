/** A released path. */ export * from "../../exchange/client/markets/expired_series.ts";

/** A released path. */ export * from "../markets/expired_series.ts";

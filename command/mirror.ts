/** `exchange/` mirrors the top level: `exchange/client/` is to the exchange what `client/` is to the cluster. Paths have forward slashes. */

export const isOfExchange = (path: string): boolean => path.startsWith("exchange/");

/** The path without `exchange/`. */
export const mirroredPath = (path: string): string => path.replace(/^exchange\//, "");

/** The folders that hold modules. */
export const MODULE_FOLDERS = ["modules", "exchange/modules"] as const;

/** The folders of the cluster's manual and of the exchange's. */
export const MANUAL_FOLDERS = ["docs", "exchange/docs"] as const;

export const isInManual = (path: string): boolean => mirroredPath(path).startsWith("docs/");

/** Exact conversions between decimal text and whole numbers of units. They stand in types/, because genesis templates use them too. */

export * from "../types/assets/units.ts";

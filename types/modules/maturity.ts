/** MK60: how far a module or application can be relied on. It decides nothing on a chain. */

/** From the most mature to the least. */
export const MATURITY_LEVELS = ["stable", "beta", "experimental"] as const;

export type Maturity = (typeof MATURITY_LEVELS)[number];

export const isMaturity = (value: unknown): value is Maturity => MATURITY_LEVELS.includes(value as Maturity);

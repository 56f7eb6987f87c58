/** The declaration of the lending module: collateral of margin accounts, and the pools that lend against it (SPEC.md). */

export { lending } from "../../types/lending/lending.ts";

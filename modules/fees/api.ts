/** The declaration of the fees module: prices that follow use (SPEC.md). */

export { fees } from "../../types/fees/fees.ts";

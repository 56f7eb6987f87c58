/** The declaration of the validity module: rollups of private transfers (SPEC.md). */

export { validity } from "../../types/validity/validity.ts";

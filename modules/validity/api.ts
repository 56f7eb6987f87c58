/** The declarations of the validity module: rollups of private transfers (SPEC.md). */

export { validity, validityV1 } from "../../types/validity/validity.ts";

/** The declaration of the rollups module: programs that run off the chain, and claims about their state that anybody can refute
 *  (SPEC.md). */

export { rollups } from "../../types/rollups/rollups.ts";

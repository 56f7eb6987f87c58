/** The declaration of the oracles module: price feeds from signed reports (SPEC.md). */

export { oracles } from "../../types/oracles/oracles.ts";

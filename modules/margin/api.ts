/** The declaration of the margin module: perpetuals with funding, margin and liquidation (SPEC.md). */

export { margin } from "../../types/margin/margin.ts";

/** The declaration of the bridges module: packets between two chains, proven by light clients (SPEC.md). */

export { bridges } from "../../types/bridges/bridges.ts";

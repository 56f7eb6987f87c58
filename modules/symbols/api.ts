/** The declaration of the symbols module: names such as "USD" for assets (SPEC.md). */

export { symbols } from "../../types/assets/symbols.ts";

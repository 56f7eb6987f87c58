/** The declaration of the options module: dated futures, European options and vaults that sell puts (SPEC.md). */

export { options } from "../../types/options/options.ts";

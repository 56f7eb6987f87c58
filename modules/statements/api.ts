/** The declaration of the statements module: watched accounts and their movements (SPEC.md). */

export { statements } from "../../types/statements/statements.ts";

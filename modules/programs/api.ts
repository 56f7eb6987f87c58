/** The declaration of the programs module: users' WebAssembly on the ledger (SPEC.md). */

export { programs } from "../../types/programs/programs.ts";

/** The modules of this release, for tests that start a node or create a ledger. */

export { MODULES } from "../../modules/index.ts";

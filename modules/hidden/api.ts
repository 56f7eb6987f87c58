/** The declaration of the hidden module: accounts whose amounts are commitments, their call auctions and their margin (SPEC.md). */

export { hidden } from "../../types/hidden/hidden.ts";

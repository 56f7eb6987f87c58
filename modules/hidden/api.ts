/** The declaration of the hidden module: accounts whose amounts are commitments, their auctions and their margin (SPEC.md). */

export { hidden, hiddenV1 } from "../../types/hidden/hidden.ts";

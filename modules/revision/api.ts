/** The declaration of the module whose version is the chain's revision. */

export { revision } from "../../types/modules/revision.ts";

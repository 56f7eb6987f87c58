/** The declaration of the module whose version is the chain's revision. RV5, RV6: once released, a version keeps its hash and its changes. */

export { revision } from "../../types/modules/revision.ts";

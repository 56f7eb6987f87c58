/** The declaration of the namespaces module: logs that the chain orders for rollups (SPEC.md). */

export { namespaces } from "../../types/namespaces/namespaces.ts";

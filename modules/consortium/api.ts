/** The kernel uses this declaration, so it stands in `types/`. */

export { consortium, INVITATIONS_MAX, WRITERS_MAX, writerConsentBytes } from "../../types/modules/consortium.ts";

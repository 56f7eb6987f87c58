/** The kernel uses this declaration, so it stands in `types/`. */

export { keyChangeSigningBytes, rekey } from "../../types/modules/rekey.ts";

/** The declaration of the module that switches fast finality on. */

export { fastFinality } from "../../types/modules/fast_finality.ts";

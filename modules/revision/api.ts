/** The declaration of the module whose version is the chain's revision. RV5, RV6: once released, a version keeps its hash and its changes.
 *  Its parameters set the price of a row (RW2, RW3). The kernel decides who pays (RW1, RW6) and counts that as spending (RW5). A set that is
 *  too small for a price to protect needs a rule of its own module (RW7). */

export { REVISION_MODULES, revision, revisionModuleOf } from "../../types/modules/revision.ts";

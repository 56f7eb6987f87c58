/** A client that verifies certificates with blst. The default verifies in JavaScript, which would take most of a test's time; the tests in
 *  test/client/ and the manual's examples use that one. */

import { createClient } from "../../client/index.ts";
import { createBlstBackend } from "../../crypto/bls_blst.ts";

const bls = createBlstBackend();

export const createNativeClient: typeof createClient = (options) => createClient({ bls, ...options });

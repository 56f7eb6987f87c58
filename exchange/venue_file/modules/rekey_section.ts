/** The section `rekey` of a venue file. */

import * as field from "../fields.ts";
import { defineSection } from "../venue.ts";

export const section = defineSection({
  key: "rekey",
  schema: field.keys({}).describe("Lets an account change its key. It has no settings."),
  example: `# Customers can move their account, with its positions, to a new key.
rekey: {}
`,
  resolve: () => ({ details: {}, parameters: new Uint8Array(0) }),
});

/** A failure of the DNS name by which its peers list a validator (KN7). */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { oneValidator } from "./fields.ts";

export const deadName = declareFault({
  name: "deadName",
  about: "Queries for the validator's DNS name get no response.",
  fields: oneValidator,
  layer: "names",
  duration: "lasting",
  unit: "queries ignored",
  describe: ({ validator }) => `queries for the name of ${nameOf(validator)} get no response`,
  label: () => "dead name",
});

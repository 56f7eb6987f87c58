/** A loss of acknowledged writes that the next start must detect. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { oneValidator } from "./fields.ts";
import { WHILE_STOPPED } from "./texts.ts";

export const truncate = declareFault({
  name: "truncate",
  about: "Cut the end off the store's journal.",
  fields: oneValidator,
  command: { example: "2", details: `The validator must refuse to start. ${WHILE_STOPPED}` },
  layer: "store",
  duration: "brief",
  unit: "stores damaged",
  process: "down",
  store: "damaged",
  isPrepared: true,
  canEndQuorum: true,
  describe: ({ validator }) => `a file in the store of ${nameOf(validator)} is truncated`,
  label: () => "store truncated",
});

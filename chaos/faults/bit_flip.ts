/** Corruption that the next start must detect. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { oneValidator } from "./fields.ts";
import { WHILE_STOPPED } from "./texts.ts";

export const bitFlip = declareFault({
  name: "bitFlip",
  about: "Flip one bit in the store's journal.",
  fields: oneValidator,
  command: { example: "2", details: `The validator must refuse to start. ${WHILE_STOPPED}` },
  layer: "store",
  duration: "brief",
  unit: "stores damaged",
  process: "down",
  store: "damaged",
  isPrepared: true,
  canEndQuorum: true,
  describe: ({ validator }) => `a bit in the store of ${nameOf(validator)} flips`,
  label: () => "bit flip",
});

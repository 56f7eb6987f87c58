/** A lost store. The validator returns as an observer, which follows the chain and signs nothing. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { oneValidator } from "./fields.ts";
import { WHILE_STOPPED } from "./texts.ts";

export const wipe = declareFault({
  name: "wipe",
  about: "Delete the store.",
  fields: oneValidator,
  command: { example: "2", details: `The validator then follows the chain and signs nothing. ${WHILE_STOPPED}` },
  layer: "store",
  duration: "brief",
  unit: "stores wiped",
  process: "down",
  store: "wiped",
  isPrepared: true,
  canEndQuorum: true,
  describe: ({ validator }) => `${nameOf(validator)} loses its store, and returns without signing`,
  label: () => "store wiped",
});

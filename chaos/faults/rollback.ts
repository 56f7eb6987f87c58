/** An old copy of the store. With `hidesCounter` the start cannot detect it, and the validator may equivocate until it sees its own
 *  signature on something that it has no record of. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { flag, integer, oneValidator, optional } from "./fields.ts";
import { WHILE_STOPPED } from "./texts.ts";

export interface RollbackAction {
  readonly type: "rollback";
  readonly validator: number;
  readonly saves: number;
  readonly hidesCounter?: boolean;
}

export const rollback = declareFault({
  name: "rollback",
  about: "Replace the store with an older state.",
  fields: {
    ...oneValidator,
    saves: optional(integer(1, 1_000_000), "The number of writes that the store loses. Default: 1, or on a testnet all since backup."),
    hidesCounter: optional(flag, "Also rolls the write counter back, so that the validator cannot notice by itself."),
  },
  command: { example: "2", details: WHILE_STOPPED },
  layer: "store",
  duration: "brief",
  unit: "stores rolled back",
  process: "down",
  store: "damaged",
  isPrepared: true,
  canEndQuorum: true,
  toAction: ({ validator, saves = 1, ...rest }): RollbackAction => ({ type: "rollback", validator, saves, ...rest }),
  fromAction: ({ saves, ...rest }) => (saves === 1 ? rest : { ...rest, saves }),
  describe: ({ validator, saves }) => `the store of ${nameOf(validator)} is rolled back by ${saves} writes`,
  label: () => "store rolled back",
  compact: ({ validator, saves, hidesCounter }) => `rollback(${validator},${saves}${hidesCounter === true ? ",hidden" : ""})`,
});

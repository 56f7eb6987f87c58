/** A disk whose syncs are slow. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { durationRange, formerly, oneValidator } from "./fields.ts";
import { UNTIL_ZERO } from "./texts.ts";

export interface SlowDiskAction {
  readonly type: "slowDisk";
  readonly validator: number;
  readonly syncMs: readonly [number, number];
}

export const slowDisk = declareFault({
  name: "slowDisk",
  about: "Each durable write takes this long.",
  fields: { ...oneValidator, by: formerly("syncMs", durationRange(60_000)) },
  command: { example: "1 200ms", details: UNTIL_ZERO },
  layer: "disk",
  duration: "lasting",
  unit: "writes slowed",
  toAction: ({ validator, by }): SlowDiskAction => ({ type: "slowDisk", validator, syncMs: by }),
  fromAction: ({ validator, syncMs }) => ({ validator, by: syncMs }),
  isHarmless: ({ syncMs }) => syncMs[1] === 0,
  describe: ({ validator, syncMs }) => `a write of ${nameOf(validator)} takes ${syncMs[0]} to ${syncMs[1]} ms`,
  label: () => "slow disk",
  compact: ({ validator, syncMs }) => `slowDisk(${validator},${syncMs.join("-")}ms)`,
});

/** All kinds of faults that real processes support. */

import type { FaultType } from "../../../chaos/scenario/manifest.ts";
import { brokenKind, freezeKind } from "./connections.ts";
import { insideKind } from "./inside.ts";
import type { ActionOf, FaultKind } from "./kind.ts";
import { linkKind } from "./links.ts";
import { crashKind, lateStartKind, pauseKind, upgradeKind } from "./processes.ts";
import { damageKind, rollbackKind, wipeKind } from "./stores.ts";

const KINDS: { readonly [Type in FaultType]?: FaultKind<ActionOf<Type>> } = {
  partition: linkKind,
  cut: linkKind,
  link: linkKind,
  bandwidth: linkKind,
  stall: linkKind,
  reset: brokenKind,
  halfOpen: brokenKind,
  freeze: freezeKind,
  crash: crashKind,
  upgrade: upgradeKind,
  pause: pauseKind,
  lateStart: lateStartKind,
  clockSkew: insideKind,
  slowDisk: insideKind,
  diskFull: insideKind,
  wipe: wipeKind,
  bitFlip: damageKind,
  truncate: damageKind,
  rollback: rollbackKind,
};

/** Undefined if real processes do not support this fault. */
export const kindOf = (type: FaultType): FaultKind | undefined => KINDS[type] as FaultKind | undefined;

/** Emits a `keyLive` trace event once for each sealing key that becomes live at a validator. */

import type { LiveSealingKey } from "../../engine/sealing/keygen/interface.ts";
import { isShareRevealed } from "./assembly.ts";
import type { Host } from "./host.ts";
import type { SimulatedValidator } from "./simulated_validator.ts";

/** The returned function is called after each step. */
export function createKeyUpdates(): (validator: SimulatedValidator, host: Host) => void {
  let reported: LiveSealingKey | undefined;
  return ({ index: validator, replica, keygen }, { scheduler, fixture, emit }) => {
    const live = replica?.sealingKey;
    if (live === undefined || reported === live) return;
    reported = live;
    const isSharePublic = isShareRevealed(fixture, keygen);
    emit({ type: "keyLive", atUs: scheduler.nowUs, validator, ...live, secretShare: keygen?.secretShare, isSharePublic });
  };
}

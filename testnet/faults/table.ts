/** How real processes suffer each fault of `chaos/faults/`: on a running testnet, in a scenario, and under `--kernel`. The compiler asks
 *  for a row for each. */

import { type Unsupported, unsupported } from "../../chaos/faults/define.ts";
import { type FaultAction, type FaultName, type FaultNameIn, faultOf } from "../../chaos/faults/index.ts";
import { planDeadName, planDestroyedSockets, planPacketLoss, planPowerCut } from "../kernel/kinds.ts";
import { brokenKind, freezeKind } from "./kinds/connections.ts";
import { planCustom } from "./kinds/custom.ts";
import { diskErrorKind, insideKind } from "./kinds/inside.ts";
import type { FaultKind, FaultPlan } from "./kinds/kind.ts";
import { linkKind } from "./kinds/links.ts";
import { killKind, pauseKind, planLateStart, shutdownKind } from "./kinds/processes.ts";
import { damageKind, rollbackKind, wipeKind } from "./kinds/stores.ts";

const IN_FILES = unsupported("exists only in scenario files");
const SIMULATED = { live: IN_FILES, plan: unsupported("exists only in the simulator") };
/** These faults do not exist without the kernel (KN5). */
const NEEDS_KERNEL = { live: IN_FILES, plan: unsupported("needs --kernel") };

/** Under `--kernel` there is no relay, so a fault of connections must say what happens there. */
type Row<Name extends FaultName> = Name extends FaultNameIn<"connections"> ? Required<FaultKind<Name>> : FaultKind<Name>;

const PROCESS_FAULTS: { readonly [Name in FaultName]: Row<Name> } = {
  partition: { ...linkKind, kernel: planPacketLoss },
  cut: { ...linkKind, kernel: planPacketLoss },
  delay: linkKind,
  drop: { ...linkKind, kernel: planPacketLoss },
  duplicate: linkKind,
  reorder: linkKind,
  link: { ...linkKind, kernel: planPacketLoss },
  bandwidth: linkKind,
  stall: linkKind,
  message: SIMULATED,
  reset: { ...brokenKind, kernel: planDestroyedSockets },
  halfOpen: { ...brokenKind, kernel: planDestroyedSockets },
  // TCP keeps a connection whose packets are dropped, so a freeze is a cut.
  freeze: { ...freezeKind, kernel: (action, fault) => planPacketLoss({ ...action, type: "cut" }, fault) },
  deadName: { ...NEEDS_KERNEL, kernel: planDeadName },
  kill: killKind,
  powerCut: { ...NEEDS_KERNEL, kernel: planPowerCut },
  stop: shutdownKind,
  restart: shutdownKind,
  pause: pauseKind,
  lateStart: { live: IN_FILES, plan: planLateStart },
  wrongResult: SIMULATED,
  wipe: wipeKind,
  bitFlip: damageKind,
  truncate: damageKind,
  rollback: rollbackKind,
  diskFull: insideKind({ noEffect: "no write of its validator was refused" }),
  diskError: diskErrorKind,
  slowDisk: insideKind({ noEffect: "no write of its validator was slowed" }),
  clockSkew: insideKind({ noEffect: "no reading of its validator's clock was changed" }),
  clockDrift: SIMULATED,
  custom: { live: IN_FILES, plan: planCustom },
};

/** Its functions take only the fault of this name. */
export const kindNamed = (name: FaultName): FaultKind<FaultName> => PROCESS_FAULTS[name] as FaultKind<FaultName>;

/** The function that plans this action in a scenario. */
export function planOf(action: FaultAction, { isKernel }: { readonly isKernel: boolean }): FaultPlan<FaultName> | Unsupported {
  const { plan, kernel = plan } = kindNamed(faultOf(action).name);
  return isKernel ? kernel : plan;
}

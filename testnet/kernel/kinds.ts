/** KN4: the kinds of faults that the kernel makes in place of those of `chaos/kinds/`. A full disk needs none: the validator fills its own.
 *  KN8 Each counts what the kernel has done, and no command that was sent. */

import { isPowerCut } from "../../chaos/scenario/kernel_faults.ts";
import type { FaultAction } from "../../chaos/scenario/manifest.ts";
import type { ActionOf, FaultActs, FaultKind } from "../faults/kinds/kind.ts";
import type { KernelAction, KernelCommand } from "./hosts.ts";
import { isPacketLoss } from "./packet_loss.ts";

/** Undefined if the fault works as it does without `--kernel`. */
export function kernelKindOf(action: FaultAction): FaultKind | undefined {
  if (isPacketLoss(action) || action.type === "freeze") return lossKind as FaultKind;
  if (action.type === "reset" || action.type === "halfOpen") return brokenKind as FaultKind;
  if (action.type === "deadName") return deadNameKind as FaultKind;
  return isPowerCut(action) ? (powerCutKind as FaultKind) : undefined;
}

export type LossAction = ActionOf<"partition" | "cut" | "freeze" | "link">;

export const dropOf = (slot: string, action: LossAction): KernelCommand =>
  begin(slot, { type: "drop", links: action, chance: action.type === "link" ? action.loss : 1 });

const begin = (slot: string, action: KernelAction): KernelCommand => ({ type: "kernel", slot, action });
const end = (slot: string): KernelCommand => ({ type: "kernel", slot });

const counting = (slot: string, { unit, reason }: Readonly<Record<"unit" | "reason", string>>): Pick<FaultActs, "count" | "unit"> => ({
  unit,
  count: ({ inKernel }) => ({ count: inKernel(slot), reason }),
});

const lossKind: FaultKind<LossAction> = {
  plan(action, { slot, label }) {
    // TCP keeps a connection whose packets are dropped, so a freeze is a cut.
    const known = action.type === "freeze" ? ({ ...action, type: "cut" } as const) : action;
    return {
      // The checks learn of the fault from the testnet, and only while it is in force.
      begin: [dropOf(slot, action), { type: "fault", slot, label, actions: [known] }],
      end: [{ type: "fault", slot, label, actions: [] }, end(slot)],
      ...counting(slot, { unit: "packets dropped", reason: "no packet matched it" }),
    };
  },
};

const brokenKind: FaultKind<ActionOf<"reset" | "halfOpen">> = {
  lastsMs: 0,
  plan: (action, { slot }) => ({
    begin: [begin(slot, { type: action.type, links: action })],
    end: [],
    ...counting(slot, {
      unit: "connections destroyed",
      reason: "there was no such connection, or the kernel lacks CONFIG_INET_DIAG_DESTROY",
    }),
  }),
};

/** KN5: neither this kind nor the next exists without the kernel. */
const deadNameKind: FaultKind<ActionOf<"deadName">> = {
  plan: ({ validator }, { slot }) => ({
    begin: [begin(slot, { type: "deadName", node: validator })],
    end: [end(slot)],
    ...counting(slot, { unit: "queries ignored", reason: "nobody asked for the name: a peer does that only when it connects" }),
  }),
};

/** KN6: the link goes first, so that the peers get no reset from the killed process. */
const powerCutKind: FaultKind<ActionOf<"crash">> = {
  takesProcess: true,
  plan: ({ validator }, { slot }) => ({
    begin: [
      begin(`${slot} link`, { type: "isolate", node: validator }),
      { type: "process", act: "kill", validator },
      begin(slot, { type: "loseWrites", node: validator }),
    ],
    end: [end(`${slot} link`), { type: "process", act: "restart", validator }],
    ...counting(slot, { unit: "files that lost writes", reason: "every write had reached the disk" }),
  }),
};

/** The list of all faults, and the types that derive from it. Keep this folder light: every testnet command loads it first. */

import { assert } from "../../types/assert.ts";
import { bandwidth } from "./bandwidth.ts";
import { bitFlip } from "./bit_flip.ts";
import type { ByzantineInput } from "./byzantine.ts";
import { clockDrift } from "./clock_drift.ts";
import { clockSkew } from "./clock_skew.ts";
import { custom } from "./custom.ts";
import { cut } from "./cut.ts";
import { deadName } from "./dead_name.ts";
import type { CommandHelp, FaultDeclaration, Flat, InputOf, Layer, ValuesOf } from "./define.ts";
import { delay } from "./delay.ts";
import { diskError } from "./disk_error.ts";
import { diskFull } from "./disk_full.ts";
import { drop } from "./drop.ts";
import { duplicate } from "./duplicate.ts";
import type { Fields } from "./fields.ts";
import { freeze } from "./freeze.ts";
import { halfOpen } from "./half_open.ts";
import { kill } from "./kill.ts";
import { lateStart } from "./late_start.ts";
import { link } from "./link.ts";
import { message } from "./message.ts";
import { partition } from "./partition.ts";
import { pause } from "./pause.ts";
import { powerCut } from "./power_cut.ts";
import { reorder } from "./reorder.ts";
import { reset } from "./reset.ts";
import { restart } from "./restart.ts";
import type { Named } from "./roles.ts";
import { rollback } from "./rollback.ts";
import { slowDisk } from "./slow_disk.ts";
import { stall } from "./stall.ts";
import { stop } from "./stop.ts";
import { truncate } from "./truncate.ts";
import { wipe } from "./wipe.ts";
import { wrongResult } from "./wrong_result.ts";

/** In the order of the help and the manual. Seeds have lists of their own, so this order changes no trace. */
const DECLARED = [
  partition,
  cut,
  delay,
  drop,
  duplicate,
  reorder,
  link,
  bandwidth,
  stall,
  reset,
  halfOpen,
  freeze,
  kill,
  stop,
  restart,
  pause,
  lateStart,
  wipe,
  bitFlip,
  truncate,
  rollback,
  diskFull,
  diskError,
  slowDisk,
  clockSkew,
  clockDrift,
  wrongResult,
  powerCut,
  deadName,
  message,
  custom,
] as const;

type Declared = (typeof DECLARED)[number];

export type FaultName = Declared["name"];

type ByName = { readonly [Each in Declared as Each["name"]]: Each };

/** The faults that are commands of a running testnet. */
export type LiveFaultName = { [Name in FaultName]: Required<ByName[Name]>["command"] extends undefined ? never : Name }[FaultName];

export type FaultNameIn<In extends Layer> = Extract<Declared, { readonly layer: In }>["name"];

type InputByName = { readonly [Name in LiveFaultName]: Flat<{ readonly type: Name } & InputOf<ByName[Name]["fields"]>> };
type ReadByName = { readonly [Name in FaultName]: Flat<{ readonly type: Name } & ValuesOf<ByName[Name]["fields"]>> };

/** A fault of a running testnet, with the same name and fields as in scenario files and on the command line. */
export type FaultInput = InputByName[LiveFaultName] | ByzantineInput;

/** A fault as the reader returns it: under its present name, with its defaults, and with times in milliseconds. */
export type ReadFault<Name extends FaultName = FaultName> = ReadByName[Name];

/** What a driver performs and a trace records: a fault in one direction, with indices for "all". */
export type FaultAction<Name extends FaultName = FaultName> = Parameters<ByName[Name]["label"]>[0];

export type FaultType = FaultAction["type"];

export type NamedAction = Named<FaultAction>;

/** Any declaration. Its functions take only the fault's own actions. */
export type AnyFault = FaultDeclaration<FaultName, Layer, Fields, CommandHelp, FaultAction>;

export const FAULTS = DECLARED as unknown as readonly AnyFault[];

const BY_NAME = Object.fromEntries(FAULTS.map((fault) => [fault.name, fault])) as Readonly<Record<FaultName, AnyFault>>;

export const faultNamed = (name: FaultName): AnyFault => BY_NAME[name];

/** The faults that an action can belong to, by its type. The first whose `fromAction` takes the action is meant. */
const SHARED_ACTIONS: Readonly<Partial<Record<FaultType, readonly FaultName[]>>> = {
  link: ["delay", "drop", "duplicate", "reorder", "link"],
  crash: ["kill", "powerCut"],
  upgrade: ["restart"],
};

/** The declaration of the fault that this action performs. */
export function faultOf(action: NamedAction): AnyFault {
  const name = SHARED_ACTIONS[action.type]?.find((each) => valuesOf(BY_NAME[each], action) !== undefined) ?? action.type;
  const fault = BY_NAME[name as FaultName];
  assert(fault !== undefined, "every action is that of a declared fault");
  return fault;
}

/** The fault's fields by their present names. Undefined if the action is another fault's. */
export function valuesOf({ fromAction }: AnyFault, action: NamedAction): Readonly<Record<string, unknown>> | undefined {
  return fromAction === undefined ? { ...action } : fromAction(action as FaultAction);
}

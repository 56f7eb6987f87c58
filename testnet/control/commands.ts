/** The commands of a testnet's control socket. Those for faults come from `faults/live_command.ts`. */

import * as z from "zod";
import { FAULTS, type FaultNameIn } from "../../chaos/faults/index.ts";
import { CONNECTION_FAULTS } from "../../chaos/faults/traits.ts";
import { actionsOf, rolesOf } from "../../chaos/scenario/fault_actions.ts";
import { byzantineSchema, faultSchema, isByzantine } from "../../chaos/scenario/fault_schema.ts";
import { either } from "../../chaos/scenario/fields.ts";
import { CommandFailure } from "../../command/failure.ts";
import { pathText } from "../../node/config/json_file.ts";
import type { StoreDamage } from "../disk/damage.ts";
import type { FaultInForce } from "../faults/in_force.ts";

/** The highest load of a live testnet, in transactions per second. Its accounts are sized for this. */
export const LIVE_LOAD_MAX = 5_000;

/** The last three act on the store: they back it up, wipe it and restore the backup. */
const PROCESS_ACTS = ["stop", "kill", "pause", "resume", "restart", "backup", "wipe", "rollback"] as const;
export type ProcessAct = (typeof PROCESS_ACTS)[number];

/** Replaces an earlier fault with the same `slot`. Without actions it only ends that fault. The slot "A" includes each "A/B". */
export interface FaultCommand {
  readonly type: "fault";
  readonly slot: string;
  readonly label: string;
  readonly actions: readonly FaultInForce["action"][];
}

/** A fault at the TCP level. "freeze" stops all traffic until `thaw` with the same label, or `heal`. */
export interface ConnectionCommand {
  readonly type: "connections";
  readonly act: FaultNameIn<"connections"> | "thaw";
  readonly label: string;
  readonly ways: readonly { readonly from: readonly number[]; readonly to: readonly number[] }[];
}

export type LiveCommand =
  | { readonly type: "status" }
  /** A full node joins. */
  | { readonly type: "add" }
  /** A second process with this validator's key joins. */
  | { readonly type: "twin"; readonly validator: number }
  /** The members of a consortium vote on this node. */
  | { readonly type: "admit" | "remove"; readonly validator: number }
  /** The words of a command that names a signer, or a node by its role (TN43). */
  | { readonly type: "named"; readonly words: readonly string[] }
  | ConnectionCommand
  | FaultCommand
  /** Ends all of these faults. */
  | { readonly type: "heal" }
  /** For a restart: `resumesSigning` is the validator's option of that name. With `mustRefuse`, the validator must refuse to start from
   *  its store. */
  | {
      readonly type: "process";
      readonly act: ProcessAct;
      readonly validator: number;
      readonly resumesSigning?: boolean;
      readonly mustRefuse?: boolean;
      /** For a restart: a validator that has exited must have named an I/O error. One that another fault holds is left alone. */
      readonly afterDiskError?: boolean;
      /** For a kill: half of a last write is left on disk. */
      readonly isTorn?: boolean;
    }
  /** Damages the store of a stopped validator. */
  | { readonly type: "damage"; readonly validator: number; readonly damage: StoreDamage }
  | { readonly type: "load"; readonly perSecond: number }
  | { readonly type: "down" };

/** The faults that validators apply themselves. Only a replayed run can name a single message. */
const LIVE_FAULTS: readonly string[] = FAULTS.filter(({ name, layer, command }) =>
  layer === "messages" ? name !== "message" : (layer === "disk" || layer === "clock") && command !== undefined,
).map(({ name }) => name);

const lastingSchema = faultSchema.refine(({ type }) => LIVE_FAULTS.includes(type), { error: `must be one of ${LIVE_FAULTS.join(", ")}` });
const liveFaultSchema = either([lastingSchema, byzantineSchema], (action) => (isByzantine(action) ? byzantineSchema : lastingSchema));

const damageSchema = z.union([
  z.strictObject({ type: z.enum(["bitFlip", "truncate"]) }),
  z.strictObject({ type: z.literal("rollback"), saves: z.int().min(1), hidesCounter: z.boolean() }),
]);

const someValidators = z.array(z.int().min(0)).min(1).max(64);

const commandSchema = z.discriminatedUnion("type", [
  z.strictObject({
    type: z.literal("connections"),
    act: z.enum([...CONNECTION_FAULTS, "thaw"]),
    label: z.string().min(1).max(1_000),
    ways: z
      .array(z.strictObject({ from: someValidators, to: someValidators }))
      .min(1)
      .max(64),
  }),
  z.strictObject({ type: z.literal("status") }),
  z.strictObject({ type: z.literal("add") }),
  z.strictObject({ type: z.literal("named"), words: z.array(z.string().max(500)).max(8) }),
  z.strictObject({ type: z.enum(["twin", "admit", "remove"]), validator: z.int().min(0) }),
  z.strictObject({
    type: z.literal("fault"),
    slot: z.string().min(1).max(1_000),
    label: z.string().min(1).max(1_000),
    actions: z.array(liveFaultSchema).max(64),
  }),
  z.strictObject({ type: z.literal("heal") }),
  z.strictObject({
    type: z.literal("process"),
    act: z.enum(PROCESS_ACTS),
    validator: z.int().min(0),
    resumesSigning: z.boolean().exactOptional(),
    mustRefuse: z.boolean().exactOptional(),
    afterDiskError: z.boolean().exactOptional(),
    isTorn: z.boolean().exactOptional(),
  }),
  z.strictObject({ type: z.literal("damage"), validator: z.int().min(0), damage: damageSchema }),
  z.strictObject({ type: z.literal("load"), perSecond: z.int().min(0).max(LIVE_LOAD_MAX) }),
  z.strictObject({ type: z.literal("down") }),
]);

/** Throws CommandFailure "usage" that names the mistake, such as an unknown validator. */
export function checkCommand(value: unknown, validators: number): LiveCommand {
  const parsed = commandSchema.safeParse(value);
  if (!parsed.success) {
    const mistakes = parsed.error.issues.map(({ path, message }) => `${pathText(path)}: ${message}`);
    throw new CommandFailure("usage", `no command: ${mistakes.join("; ")}`);
  }
  const { data } = parsed;
  const command = (
    data.type === "fault" ? { ...data, actions: data.actions.flatMap((each) => actionsIn(each, validators)) } : data
  ) as LiveCommand;
  const named = namedIn(command);
  const unknown = named.find((validator) => validator >= validators);
  if (unknown === undefined) return command;
  throw new CommandFailure("usage", noSuchValidator(unknown, validators));
}

const actionsIn = (fault: z.output<typeof liveFaultSchema>, validators: number): readonly object[] =>
  "strategy" in fault ? rolesOf(fault).map((role) => ({ type: "byzantine", ...role })) : actionsOf(fault, validators);

function namedIn(command: LiveCommand): readonly number[] {
  if ("validator" in command) return [command.validator];
  if (command.type === "connections") return command.ways.flatMap(({ from, to }) => [...from, ...to]);
  return command.type === "fault" ? command.actions.flatMap(validatorsOf) : [];
}

export const noSuchValidator = (validator: number | string, validators: number): string =>
  `there is no validator ${validator}; there are 0 to ${validators - 1}`;

export function validatorsOf(action: FaultInForce["action"]): readonly number[] {
  if ("validator" in action) return [action.validator];
  return action.type === "partition" ? action.groups.flat() : [...action.from, ...action.to];
}

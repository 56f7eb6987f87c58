/** TN43: what the commands of a live testnet mean for a validator with a signer. `active0`, `standby0` and `signer0` name the processes of
 *  validator 0. Its index names the active node in a fault of a process, and both nodes in a fault of connections. */

import { CONNECTION_FAULTS } from "../../chaos/faults/traits.ts";
import type { ValidatorState } from "../../chaos/report/validator_state.ts";
import { usageFailure } from "../../command/failure.ts";
import { assert } from "../../types/assert.ts";
import type { ConnectionCommand, LiveCommand } from "../control/commands.ts";
import { faultNameOf } from "../control/fault_commands.ts";
import { validatorOf } from "../control/fault_words.ts";
import type { Signers } from "./signers.ts";

export interface SignersContext {
  readonly signers: Pick<Signers, "layout" | "nodesOf"> | undefined;
  readonly validators: number;
  /** By process. */
  readonly states: readonly ValidatorState[];
}

/** In a resolved command, `validator` and the ends of `ways` are numbers of processes. `shown` is how messages name the process. */
export type ResolvedCommand = Exclude<LiveCommand, { readonly type: "named" }> & {
  readonly shown?: { readonly name: string; readonly word: string };
};

type ProcessCommand = Extract<LiveCommand, { readonly type: "process" }>;

const PROCESS_ACTS = ["kill", "stop", "pause", "resume", "restart"] as const;
const ROLE = /^(active|standby|signer)(\d{1,4})$/;
const GONE: readonly (ValidatorState | undefined)[] = ["stopped", "killed", "ended", "refused"];

/** Throws CommandFailure "usage". */
export function resolveCommand(command: LiveCommand, context: SignersContext): ResolvedCommand {
  if (command.type === "named") return namedCommandOf(command.words, context);
  if (context.signers === undefined) return command;
  if (command.type === "connections") {
    const all = (validators: readonly number[]): readonly number[] => validators.flatMap((validator) => processesOf(validator, context));
    return { ...command, ways: command.ways.map(({ from, to }) => ({ from: all(from), to: all(to) })) };
  }
  if (command.type === "process") return processCommandOf(command, context);
  if (command.type === "damage") requireFirstNode(command.validator, context);
  const byzantine = command.type === "fault" ? command.actions.flatMap((each) => (each.type === "byzantine" ? each.validator : [])) : [];
  const keyless = (command.type === "twin" ? [command.validator] : byzantine).find((validator) => signedOf(validator, context));
  if (keyless === undefined) return command;
  throw usageFailure(
    `this needs the keys of validator ${keyless}, which its signer has; the chaos scenario signer_refuses_conflicts plays a hostile node`,
  );
}

const signedOf = (validator: number, { signers }: SignersContext) => signers?.layout.find((each) => each.validator === validator);

/** The validator's nodes, with the active one first. */
function processesOf(validator: number, context: SignersContext): readonly number[] {
  const signed = signedOf(validator, context);
  return signed === undefined ? [validator] : (context.signers?.nodesOf(signed) ?? []).map(({ index }) => index);
}

function requireFirstNode(validator: number, context: SignersContext): void {
  if (processesOf(validator, context)[0] !== validator)
    throw usageFailure(`faults of a store reach only node a, and validator ${validator} is node b now; hand it over first`);
}

/** `restart 0` after `kill 0` means the node that was killed, although the other has taken over. */
function processCommandOf(command: ProcessCommand, context: SignersContext): ResolvedCommand {
  const { act, validator, isTorn } = command;
  const [front = validator, other] = processesOf(validator, context);
  if (other === undefined) return command;
  if (isTorn === true || !PROCESS_ACTS.some((each) => each === act)) requireFirstNode(validator, context);
  const isDue = (index: number): boolean =>
    act === "resume" ? context.states[index] === "paused" : act === "restart" && GONE.includes(context.states[index]);
  const index = !isDue(front) && isDue(other) ? other : front;
  return { ...command, validator: index, shown: nodeShownOf(index, validator) };
}

const nodeShownOf = (index: number, validator: number) => ({
  name: `node ${index === validator ? "a" : "b"} of validator ${validator}`,
  word: String(validator),
});

function namedCommandOf(words: readonly string[], context: SignersContext): ResolvedCommand {
  if (context.signers === undefined) throw usageFailure('this testnet has no signers; start one with "up --signers --standby"');
  const [typed = "", target = "", ...rest] = words;
  const name = faultNameOf(typed) ?? typed;
  const act = PROCESS_ACTS.find((each) => each === name);
  if (act !== undefined && rest.length === 0) return { type: "process", act, ...processNamed(target.toLowerCase(), context) };
  const onLinks = CONNECTION_FAULTS.find((each) => each === name);
  if (onLinks !== undefined && rest.length === 0)
    return { type: "connections", act: onLinks, label: words.join(" "), ways: waysOf(target.toLowerCase(), context) };
  throw usageFailure(
    `active0, standby0 and signer0 go with ${PROCESS_ACTS.join(", ")}, as in "kill active0", and with ${CONNECTION_FAULTS.join(", ")}, as in "freeze active0-all"`,
  );
}

function processNamed(word: string, context: SignersContext): Pick<ProcessCommand, "validator"> & Pick<ResolvedCommand, "shown"> {
  const [, role, digits = ""] = ROLE.exec(word) ?? [];
  if (role === undefined) throw usageFailure(`${JSON.stringify(word)} names no process; write it as active0, standby0 or signer0`);
  const validator = validatorOf(digits, context.validators);
  const signed = signedOf(validator, context);
  if (signed === undefined) throw usageFailure(`validator ${validator} has no signer`);
  if (role === "signer") return { validator: signed.signer.index, shown: { name: `the signer of validator ${validator}`, word } };
  const index = processesOf(validator, context)[role === "active" ? 0 : 1];
  if (index === undefined) throw usageFailure(`validator ${validator} has no standby; start the testnet with --standby`);
  return { validator: index, shown: nodeShownOf(index, validator) };
}

function waysOf(text: string, context: SignersContext): ConnectionCommand["ways"] {
  const [, left, sign, right] = /^([\w,]+)([-:>])([\w,]+)$/.exec(text) ?? [];
  if (left === undefined || right === undefined)
    throw usageFailure(`${JSON.stringify(text)} is no link: write active0-all, active0-signer0, or standby0:1,2 for one direction`);
  const endOf = (word: string): readonly number[] => {
    if (word === "all") return [...context.states.keys()];
    return /^\d/.test(word) ? processesOf(validatorOf(word, context.validators), context) : [processNamed(word, context).validator];
  };
  const [from, to] = [left, right].map((end) => end.split(",").flatMap(endOf));
  assert(from !== undefined && to !== undefined, "a link has two ends");
  return [{ from, to }, ...(sign === "-" ? [{ from: to, to: from }] : [])];
}

/** The declaration of a fault: all that is true of it on every driver (SC8). README.md says what derives from it. */

import type { Direction, Fields } from "./fields.ts";
import type { Named } from "./roles.ts";

/** Where a fault acts. `messages`: between two nodes whose connections stay up. `disk`: on the reads and writes of a running node.
 *  `store`: on the files of a stopped one. `names`: on DNS. `outside`: on the user's own system. */
export type Layer = "messages" | "connections" | "names" | "process" | "store" | "disk" | "clock" | "outside";

export interface CommandHelp {
  /** The words after the name. The required fields stand in their order, and `from` and `to` are one word. */
  readonly example: string;
  /** What the command's own help adds to `about`, such as how the fault ends. */
  readonly details: string;
  /** The response of a fault of connections. Default: `about`. */
  readonly response?: string;
}

export interface FaultDeclaration<Name, In extends Layer, Own extends Fields, Command extends CommandHelp | undefined, Action> {
  /** The `type` in a scenario file and in code, and the command of a running testnet. */
  readonly name: Name;
  /** Another name for the fault, which saved scenario files may have. */
  readonly formerly?: string;
  /** One sentence for the help, the manual and editors. */
  readonly about: string;
  readonly fields: Own;
  /** Without a command, the fault exists only in scenario files. */
  readonly command?: Command;
  readonly layer: In;
  /** How long the fault lasts without `for`. `instant` takes no `for`, `brief` ends by itself, and `lasting` ends with the fault phase. */
  readonly duration: "instant" | "brief" | "lasting";
  /** What the fault's effects are counted in (EF1). */
  readonly unit: string;

  /** `down` and `paused` hold the validator's process until the fault ends. With `mayExit`, the validator may stop by itself. */
  readonly process?: "down" | "paused" | "mayExit";
  /** The validator never signs again. It may refuse to start from a `damaged` store. */
  readonly store?: "wiped" | "damaged";
  /** Drivers prepare the fault before the run, so it can neither repeat nor name the leader. */
  readonly isPrepared?: true;
  /** The fault takes a validator or a link away, which `expect: stall` waits for. */
  readonly canEndQuorum?: true;

  /** Drivers and traces get an action, which is `{ type: name, ...fields }`. Only released faults whose action has another form need
   *  these two, since it is part of the trace hash. `fromAction` is undefined for the action of another fault. */
  readonly toAction?: (values: OneWay<ValuesOf<Own>>) => Action;
  readonly fromAction?: (action: Action) => OneWay<ValuesOf<Own>> | undefined;
  /** On a running testnet, a harmless action such as a delay of 0 only ends the earlier one. `validators` is their number. */
  readonly isHarmless?: (action: Action, validators: number) => boolean;

  /** A clause for reports: "V2 is paused". */
  readonly describe: (action: Named<Action>) => string;
  /** A few words for a shaded area of a chart. */
  readonly label: (action: Action) => string;
  /** The validators that a chart shades, out of `count`. Default: `validator`, or `to`. */
  readonly shades?: (action: Action, count: number) => readonly number[];
  /** The action without spaces, for a scenario on one line. Default: its type, and its values in parentheses. */
  readonly compact?: (action: Named<Action>) => string;
}

export function declareFault<
  const Name extends string,
  const In extends Layer,
  Own extends Fields,
  Command extends CommandHelp | undefined = undefined,
  Action = Flat<{ readonly type: Name } & OneWay<ValuesOf<Own>>>,
>(declaration: FaultDeclaration<Name, In, Own, Command, Action>): FaultDeclaration<Name, In, Own, Command, Action> {
  return declaration;
}

/** A driver's entry for a fault that it cannot inject. The reason follows the fault's name in a message: "needs --kernel". */
export interface Unsupported {
  readonly unsupported: string;
}

export const unsupported = (reason: string): Unsupported => ({ unsupported: reason });

/** The fields as a user writes them. */
export type InputOf<Own extends Fields> = {
  readonly [Key in keyof Own as Own[Key]["presence"] extends "required" ? Key : never]: Required<Own[Key]>["input"];
} & { readonly [Key in keyof Own as Own[Key]["presence"] extends "required" ? never : Key]?: Required<Own[Key]>["input"] };

/** The fields as the reader returns them: with defaults, and with times in milliseconds. */
export type ValuesOf<Own extends Fields> = {
  readonly [Key in keyof Own as Own[Key]["presence"] extends "optional" ? never : Key]: Required<Own[Key]>["default"];
} & { readonly [Key in keyof Own as Own[Key]["presence"] extends "optional" ? Key : never]?: Required<Own[Key]>["default"] };

/** The values for one direction of a link fault. Other faults keep theirs. */
export type OneWay<Values> = Values extends { readonly bothWays: boolean } ? Direction & Omit<Values, "from" | "to" | "bothWays"> : Values;

export type Flat<Parts> = { [Key in keyof Parts]: Parts[Key] };

/** The option `--application`, as the commands share it. It loads nothing, so a wrong option is reported at once. */

import { resolve } from "node:path";
import { CommandFailure } from "../../command/failure.ts";

export const APPLICATION_OPTION = {
  type: "string",
  value: "FILE",
  about: "the code of your own application, which the genesis or an upgrade plan activates",
} as const;

export interface ApplicationChoice {
  readonly application: "ledger" | "null";
  /** Absolute. The ledger runs the application of this file as one more module. */
  readonly applicationFile?: string | undefined;
}

export const isApplicationFile = (text: string): boolean => /\.m?[tj]s$/.test(text);

/** Reads `--application ledger|null|FILE`. Throws CommandFailure "usage". */
export function applicationChoiceOf(text: string): ApplicationChoice {
  if (text === "ledger" || text === "null") return { application: text };
  if (isApplicationFile(text)) return { application: "ledger", applicationFile: resolve(text) };
  throw new CommandFailure("usage", `--application must be one of ledger, null, not ${JSON.stringify(text)}; or name a .ts or .js file`);
}

/** The arguments that pass the file on to a node's process. */
export const applicationArguments = (file: string | undefined): readonly string[] => (file === undefined ? [] : ["--application", file]);

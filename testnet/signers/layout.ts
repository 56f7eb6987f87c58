/** TN43: the processes and folders of validators with signers. Validator 0 has node a in `v0`, node b in `v0b`, and its signer in `s0`. */

import { join } from "node:path";
import { commandLineOf, type RuntimeName } from "../../command/runtimes.ts";
import type { ProcessPlan } from "../processes/processes.ts";
import type { SignersPlan } from "./options.ts";

export interface Process {
  /** Its number at the supervisor and at the relay. Node a has its validator's index. */
  readonly index: number;
  readonly folder: string;
  /** The validator in whose region it runs, if that is not `index`. */
  readonly beside?: number;
}

export interface SignerNode extends Process {
  /** Its name at the signer. */
  readonly name: string;
}

export interface SignedValidator {
  readonly validator: number;
  readonly signer: Process;
  readonly nodes: readonly [SignerNode] | readonly [SignerNode, SignerNode];
}

/** The new processes are numbered after the validators and builders. */
export function layoutOf(
  plan: SignersPlan,
  { directory, validators, builders }: { readonly directory: string; readonly validators: number; readonly builders: number },
): readonly SignedValidator[] {
  let next = validators + builders;
  return (plan.validators ?? [...Array(validators).keys()]).map((validator) => {
    const first = { index: validator, name: "a", folder: join(directory, `v${validator}`) };
    const signer = { index: next++, beside: validator, folder: join(directory, `s${validator}`) };
    return {
      validator,
      signer,
      nodes: plan.hasStandby ? [first, { index: next++, beside: validator, name: "b", folder: `${first.folder}b` }] : [first],
    };
  });
}

export function signerPlanOf({ validator, signer: { index, folder } }: SignedValidator, runtime: RuntimeName): ProcessPlan {
  const commandLine = commandLineOf(runtime, "scripts/programs/signer_launcher.ts", []);
  return { index, name: `the signer of validator ${validator}`, runtime, commandLine, input: folder, logPath: join(folder, "log") };
}

/** While this file exists, the signer dies after it has synced the next vote or proposal, and before it answers. */
export const dyingFileOf = (signerFolder: string): string => join(signerFolder, "die_before_answer");

/** TV1 A failure that ends a run violates one of its checks, unless the command line or the machine is at fault. */

import type { ViolationKind } from "../../chaos/verdict/verdict.ts";
import { CommandFailure } from "../../command/failure.ts";
import { ProcessEnded } from "../processes/processes.ts";

export class CheckFailure extends CommandFailure {
  readonly check: string;

  constructor(check: string, kind: ViolationKind, message: string) {
    super(kind, message);
    this.check = check;
  }
}

export interface NamedViolation {
  readonly invariant: string;
  readonly kind: ViolationKind;
  readonly detail: string;
}

const USUAL_CHECKS = { crash: "noCrash", liveness: "progress", safety: "agreement" } as const;

/** `check` is for a failure that names none. */
export function violationsOf(failure: CommandFailure, check?: string): readonly NamedViolation[] {
  const { code: kind, message: detail } = failure;
  if (kind === "usage" || kind === "environment") return [];
  if (failure instanceof CheckFailure) return [{ invariant: failure.check, kind, detail }];
  return [{ invariant: failure instanceof ProcessEnded ? "noCrash" : (check ?? USUAL_CHECKS[kind]), kind, detail }];
}

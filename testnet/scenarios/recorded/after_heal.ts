/** Decides whether the clients work again after the heal. Only results from then on can show what the faults have undone (CF20). */

import type { Call } from "../../../chaos/history/history.ts";

export interface AfterHeal {
  /** Takes each call when it has ended. */
  note(call: Call): void;
  /** A client or a kind of call that was tried after the heal and has no result yet, with its last error. */
  readonly missing: { readonly subject: string; readonly error: string } | undefined;
}

export function createAfterHeal(): AfterHeal {
  const working = new Set<string>();
  const errors = new Map<string, string>();
  function update(subject: string, { hasResult, error }: { readonly hasResult: boolean; readonly error: string }): void {
    if (hasResult) working.add(subject);
    if (working.has(subject)) errors.delete(subject);
    else errors.set(subject, error);
  }
  return {
    note({ client, name, outcome, error = "", isAfterHeal }) {
      if (!isAfterHeal) return;
      // A client without a connection may report each call as failed. But a correct system may refuse each call of one kind.
      update(`client ${client}`, { hasResult: outcome === "ok", error });
      update(`"${name}"`, { hasResult: outcome !== "unknown", error });
    },
    get missing() {
      const [first] = errors;
      return first && { subject: first[0], error: first[1] };
    },
  };
}

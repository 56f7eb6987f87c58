/** Connects the options module to the kernel and to margin (SPEC.md). */

import { decoded, implement, type ModuleState } from "../../../../ledger/modules/interface.ts";
import { options } from "../api.ts";
import { OPTIONS_LIMITS, type OptionsLimits } from "../limits.ts";
import { PARAMETER_SECONDS_MAX } from "../wire/series.ts";
import type { Input, OptionsContext, Outcome, Parts } from "./context.ts";
import { list, mustWait, settleExpiry } from "./listing.ts";
import { createQueries } from "./queries.ts";
import { priorityOfReport, report } from "./reports.ts";
import { createRules } from "./rules.ts";
import { settleDue } from "./settlement.ts";
import { joinVault, leaveVault, openVault } from "./vaults.ts";

/** As in margin, the module's own limits bound its work: what a call reads again after a rollback differs between nodes. */
const UNLIMITED_WORK = Number.MAX_SAFE_INTEGER;

export const state = optionsWithLimits(OPTIONS_LIMITS);

/** Other limits give other results, and so another chain. For tests that reach them. */
export function optionsWithLimits(limits: OptionsLimits): ModuleState {
  return implement(options, (context: OptionsContext) => {
    const { store } = context.margin;
    const parts: Parts = { context, store, limits };
    context.venue.addWaitCondition((announced) => mustWait(parts, announced));
    const handle = <K extends keyof typeof options.operations>(name: K, handler: (parts: Parts, input: Input<K>) => Outcome) =>
      decoded(context, name, (input) => {
        store.sync();
        const outcome = handler(parts, input);
        if (outcome === "ok" && !store.isBalanced([])) throw new Error(`MC1: ${name} failed a check`);
        return outcome;
      });
    return {
      operations: {
        list: handle("list", list),
        listWithCeiling: handle("listWithCeiling", list),
        report: handle("report", report),
        settleExpiry: handle("settleExpiry", settleExpiry),
        openVault: handle("openVault", openVault),
        joinVault: handle("joinVault", joinVault),
        leaveVault: handle("leaveVault", leaveVault),
      },
      urgent: {
        report(words, at) {
          store.sync();
          const input = options.operations.report.decode(new Uint8Array(words.buffer, words.byteOffset, words.byteLength), 4 * at);
          return input && priorityOfReport(parts, input);
        },
      },
      queries: createQueries(parts),
      activate() {
        const { windowSeconds, restSeconds } = context.parameters;
        if ([windowSeconds, restSeconds].every((seconds) => seconds >= 1 && seconds <= PARAMETER_SECONDS_MAX)) return;
        throw new TypeError(`options: the parameters windowSeconds and restSeconds must be from 1 to ${PARAMETER_SECONDS_MAX}`);
      },
      rebuild: () => store.addSeries(createRules(parts)),
      beginBlock: () => settleDue(parts),
      work: {
        operation: UNLIMITED_WORK,
        query: UNLIMITED_WORK,
        beginBlock: UNLIMITED_WORK,
        rebuild: UNLIMITED_WORK,
        urgent: UNLIMITED_WORK,
      },
    };
  });
}

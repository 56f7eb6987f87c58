/** Warns the operator about declared modules: a version that an upgrade plan names and this node lacks (UP7), a revision below the
 *  latest (RV2), and handlers that have failed (MK8). */

import { CommandFailure } from "../../command/failure.ts";
import type { ApplicationView } from "../../types/application_view.ts";
import { REVISION_MODULES } from "../../types/modules/revision.ts";
import { type Code, describeOtherCode } from "../modules/application_code.ts";
import type { ExecutionListener } from "../modules/service.ts";
import type { Logger } from "../operator/logger.ts";
import { describeOlderRevision, outdatedModulesOf, runningModulesOf, VERSIONS_ADVICE } from "../operator/revision_text.ts";
import type { NodeApplication } from "./application.ts";

/** Any sender can make a faulty handler fail, so each handler gets one line in this much block time. */
export const FAILURE_LOG_INTERVAL_MS = 10_000;

/** Call it after each run of executed blocks. It calls `end` if the next block needs a version that the node lacks. */
export type UpgradeCheck = (executedHeight: number, end: (error: Error) => void) => void;

/** Warns once for each plan that needs a missing version. Throws CommandFailure "usage" if the next block needs it already. */
export function startUpgradeCheck(application: Pick<ApplicationView, "query" | "height">, log: Pick<Logger, "warn">): UpgradeCheck {
  let warned: string | undefined;
  const check: UpgradeCheck = (executedHeight, end) => {
    const missing = application.query("missingModules");
    if (missing !== undefined && missing.height <= executedHeight + 1) return end(new CommandFailure("usage", missing.message));
    if (missing !== undefined && missing.message !== warned)
      log.warn({ stopsBeforeHeight: missing.height }, `this node will stop: ${missing.message}`);
    warned = missing?.message;
  };
  check(application.height, (error) => {
    throw error;
  });
  return check;
}

/** For the start of a node. The state may be behind the chain, so the line names its height. */
export function warnOfOlderRevision(
  { application, ledger, revision }: Pick<NodeApplication, "application" | "ledger" | "revision">,
  log: Pick<Logger, "warn">,
): void {
  const withoutLedger = application.query("fastFromHeight") === undefined ? [] : ["fastFinality"];
  const older = describeOlderRevision(revision(), ledger === undefined ? withoutLedger : runningModulesOf(ledger.modules));
  const outdated = ledger === undefined ? [] : outdatedModulesOf(ledger.modules);
  const command = `sealstone upgrade plan ${outdated.length === 0 ? "revision" : "--latest"}`;
  // RV1: the null application executes no plans, and a user's application may have replaced the module.
  const canRaise = ledger?.modules.known.some((api) => REVISION_MODULES.includes(api)) === true;
  const advice = canRaise ? `To raise it, run: ${command}` : "Only a new chain can raise it.";
  const chain = `at height ${application.height} this chain`;
  if (older !== undefined) log.warn({ revision: revision() }, `${chain} ${older} ${advice}`);
  if (outdated.length > 0) log.warn({ modules: outdated }, `${chain} runs earlier versions of ${outdated.join(", ")}. ${VERSIONS_ADVICE}`);
}

/** OG7: warns at the start, and when the chain has accepted a plan. */
export function watchApplicationCode(
  ledger: NodeApplication["ledger"],
  own: Code | undefined,
  log: Pick<Logger, "warn">,
): ExecutionListener {
  if (ledger === undefined || own === undefined) return {};
  let warned: string | undefined;
  const check = (): void => {
    const message = describeOtherCode(own, ledger.modules);
    if (message !== undefined && message !== warned) log.warn(message);
    warned = message;
  };
  check();
  let sequence = ledger.modules.upgrades.nextSequence;
  return {
    onExecuted() {
      const { nextSequence } = ledger.modules.upgrades;
      if (nextSequence !== sequence) check();
      sequence = nextSequence;
    },
  };
}

export function createFailureLog(log: Pick<Logger, "warn">): ExecutionListener {
  /** Keyed by module and handler, so the declarations bound its size. */
  const logged = new Map<string, { readonly timeMs: number; skipped: number }>();
  return {
    onExecuted({ height, timeMs }, { moduleFailures = [] }) {
      for (const { module, handler, transaction, message } of moduleFailures) {
        const name = `${module}.${handler}`;
        const last = logged.get(name);
        // Only a plan, which takes a quorum, makes `activate` fail.
        if (last !== undefined && handler !== "activate" && timeMs < last.timeMs + FAILURE_LOG_INTERVAL_MS) {
          last.skipped++;
          continue;
        }
        logged.set(name, { timeMs, skipped: 0 });
        log.warn({ height, transaction, stack: message, skipped: last?.skipped ?? 0 }, `${name} failed and was rolled back`);
      }
    },
  };
}

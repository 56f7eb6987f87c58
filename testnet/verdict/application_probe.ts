/** TV5 A testnet's validators inherit one environment, so they agree on a handler that reads it. The replay in a fresh process (DB3) does
 *  not. */

import { loadChoice, withChosen } from "../../chaos/modules/choice.ts";
import { runProbe } from "../../chaos/modules/probe.ts";
import type { Tally } from "../../chaos/modules/tally.ts";
import { scenario } from "../../chaos/scenario/build.ts";
import type { TestnetModule } from "../modules/module_testnet.ts";
import { type AuditResult, entriesOf } from "./application_audit.ts";

/** Call it after the measurement: it blocks the thread, and wraps the clocks of this process. */
export async function probeDeterminism(
  applicationFile: string,
  modules: readonly TestnetModule[],
  { tally, revision }: { readonly tally?: Tally; readonly revision?: number } = {},
): Promise<Omit<AuditResult, "operations">> {
  const choice = await loadChoice(entriesOf(modules), { applicationFile, moduleName: undefined });
  const { checks, violation } = runProbe(
    withChosen(scenario("probe", revision === undefined ? {} : { revision }).build(), choice),
    choice.modules,
    tally,
  );
  // Only the audit of the real blocks can show that `application` is held.
  const decided = checks.filter(({ name, outcome }) => name === "determinism" || outcome === "violated");
  return { checks: decided, counterexample: violation?.counterexample };
}

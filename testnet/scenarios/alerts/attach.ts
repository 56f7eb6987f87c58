/** Connects the check of CF40 to the validators of a scenario. They are scraped only while one of them is silent. */

import { existsSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import type { TraceEvent } from "../../../chaos/trace/events.ts";
import type { Check } from "../../../chaos/verdict/verdict.ts";
import { readTextFileSync } from "../../../node/config/text_file.ts";
import type { LiveTestnet } from "../../control/live_testnet.ts";
import { createRpcClient } from "../../monitor/rpc_client.ts";
import { nowUs } from "../../trace/now.ts";
import type { ProcessPlan } from "../plan.ts";
import { ALERTS_FILE, parseSilenceRules } from "./rules.ts";
import { createSilenceCheck } from "./silences.ts";

export interface AttachedAlerts {
  observe(event: TraceEvent): void;
  /** Call it once the whole trace is read. Empty if the check does not apply. */
  checks(): Promise<readonly Check[]>;
  stop(): void;
}

const INTERVAL_MS = 1_000;
const SCRAPE_MS_MAX = 3_000;
/** With a longer one, nodes presume that a linked validator votes (Z20). */
const HEARTBEAT_MS_MAX = 10_000;

export function attachAlerts(testnet: Pick<LiveTestnet, "serving">, { scenario, chaos, validators }: ProcessPlan): AttachedAlerts {
  const { heartbeatMs } = scenario.protocol;
  // Here nodes and validators have different numbers, or some nodes are of a release without the metrics.
  const isRenumbered = scenario.members !== undefined || chaos.signers !== undefined || chaos.checkoutOf !== undefined;
  // The container image has no manual.
  if (isRenumbered || scenario.expect === "break" || heartbeatMs > HEARTBEAT_MS_MAX || !existsSync(ALERTS_FILE))
    return { observe: () => undefined, checks: async () => [], stop: () => undefined };
  const firing = parseSilenceRules(readTextFileSync(ALERTS_FILE, "configuration"));
  const check = createSilenceCheck({ validators, heartbeatMs, byzantine: scenario.byzantine.map(({ validator }) => validator) });
  const rpc = createRpcClient();
  const stopped = new AbortController();
  let scraping: Promise<void> | undefined;

  async function scrape(validator: number): Promise<string | undefined> {
    const target = testnet.serving.find((each) => each.validator === validator);
    const response = await (target && rpc.get(target.rpc, "/metrics", SCRAPE_MS_MAX).catch(() => undefined));
    return response?.status === 200 ? response.text : undefined;
  }

  async function scrapeWhileAwaited(): Promise<void> {
    for (let { awaited } = check; awaited.length > 0 && !stopped.signal.aborted; { awaited } = check) {
      const startUs = nowUs();
      const scrapes = await Promise.all(Array.from({ length: validators }, (_, validator) => scrape(validator)));
      const isComplete = testnet.serving.every(({ validator }) => scrapes[validator] !== undefined);
      for (const validator of awaited)
        check.noteScrape(validator, { startUs, endUs: nowUs(), isComplete, isFiring: firing(scrapes, validator).length > 0 });
      await pause(INTERVAL_MS, undefined, { signal: stopped.signal }).catch(() => undefined);
    }
  }

  return {
    observe(event) {
      check.observe(event);
      if (event.type !== "finalized" || scraping !== undefined || check.awaited.length === 0) return;
      scraping = scrapeWhileAwaited().finally(() => {
        scraping = undefined;
      });
    },
    async checks() {
      // The scrape under way still counts, since the end of the trace may be what started it.
      stopped.abort();
      await scraping;
      return check.checks();
    },
    stop() {
      stopped.abort();
      rpc.close();
    },
  };
}

/** The fees in a running node: the paid use of the last seconds, and the advice that follows from it (FE10). */

import type { TariffReading } from "../../../ledger/fees/tariff.ts";
import type { ModuleService, ServiceContext } from "../../../node/modules/service.ts";
import { FEE_DIMENSIONS, type PerDimension, perDimension, pricesAhead, USE_SCALE } from "../../../types/fees/prices.ts";
import { ADVICE_AHEAD_MS } from "../../../types/fees/routes.ts";

/** The time constant of the moving average of use, in block time. */
const RECENT_MS = 1_000;

export interface FeesService extends ModuleService {
  /** Undefined until the module is active. */
  readonly tariff: TariffReading | undefined;
  /** Paid use per second, over the last seconds. */
  readonly recentUse: PerDimension;
  /** Paid use since this process started, in whole units. */
  readonly totalUse: PerDimension;
  advise(tariff: TariffReading, kind: keyof typeof ADVICE_AHEAD_MS): PerDimension;
}

export function startFees({ ledger }: Pick<ServiceContext, "ledger">): FeesService {
  const recent = { ...perDimension(() => 0) };
  const total = { ...recent };
  let lastMs: number | undefined;
  return {
    get tariff() {
      return ledger.query("tariff");
    },
    recentUse: recent,
    totalUse: total,
    onExecuted({ timeMs }) {
      const use = ledger.query("tariff")?.use;
      if (use === undefined) return;
      const kept = Math.exp(-Math.max(0, timeMs - (lastMs ?? timeMs)) / RECENT_MS);
      lastMs = timeMs;
      for (const dimension of FEE_DIMENSIONS) {
        const units = use.paid[dimension] / USE_SCALE;
        recent[dimension] = recent[dimension] * kept + units * (1_000 / RECENT_MS);
        total[dimension] += units;
      }
    },
    advise: (tariff, kind) => pricesAhead(tariff, { usePerSecond: recent, aheadMs: ADVICE_AHEAD_MS[kind] }),
  };
}

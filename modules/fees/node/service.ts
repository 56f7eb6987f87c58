/** The fees in a running node: the paid use of the last seconds, its forecast, and the advice that follows from them (FE10). */

import type { TariffReading } from "../../../ledger/fees/tariff.ts";
import type { ModuleService, ServiceContext } from "../../../node/modules/service.ts";
import { FEE_DIMENSIONS, type PerDimension, perDimension, pricesAhead, USE_SCALE } from "../../../types/fees/prices.ts";
import { ADVICE_AHEAD_MS } from "../../../types/fees/routes.ts";
import { LoadForecast } from "../forecast/load_forecast.ts";

/** The time constant of the moving average of use, in block time. */
const RECENT_MS = 1_000;
const FORECAST_STEP_MS = 1_000;

export interface FeesService extends ModuleService {
  /** Undefined until the module is active. */
  readonly tariff: TariffReading | undefined;
  /** Paid use per second, over the last seconds. */
  readonly recentUse: PerDimension;
  /** Paid use since this process started, in whole units. */
  readonly totalUse: PerDimension;
  readonly forecast: LoadForecast;
  advise(tariff: TariffReading, kind: keyof typeof ADVICE_AHEAD_MS): PerDimension;
}

export function startFees({ ledger, forecastStepMs = FORECAST_STEP_MS }: Pick<ServiceContext, "ledger" | "forecastStepMs">): FeesService {
  const forecast = new LoadForecast(forecastStepMs);
  const recent = { ...perDimension(() => 0) };
  const total = { ...recent };
  let lastMs: number | undefined;
  /** The model foresees no shock, so a burst that has begun counts as well. */
  const expectedUse = (): PerDimension => perDimension((dimension) => Math.max(recent[dimension], forecast.boundOf(dimension) ?? 0));
  return {
    get tariff() {
      return ledger.query("tariff");
    },
    recentUse: recent,
    totalUse: total,
    forecast,
    expectedUrgentPerSecond: () => (lastMs === undefined ? undefined : forecast.urgentPerSecond),
    onExecuted({ timeMs }) {
      const tariff = ledger.query("tariff");
      if (tariff === undefined) return;
      const { use } = tariff;
      forecast.record(timeMs, tariff);
      const kept = Math.exp(-Math.max(0, timeMs - (lastMs ?? timeMs)) / RECENT_MS);
      lastMs = timeMs;
      for (const dimension of FEE_DIMENSIONS) {
        const units = use.paid[dimension] / USE_SCALE;
        recent[dimension] = recent[dimension] * kept + units * (1_000 / RECENT_MS);
        total[dimension] += units;
      }
    },
    advise: (tariff, kind) => pricesAhead(tariff, { usePerSecond: expectedUse(), aheadMs: ADVICE_AHEAD_MS[kind] }),
  };
}

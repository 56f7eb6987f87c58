/** The maker's Prometheus metrics. Money is in whole units of its asset. */

import type { MetricKinds } from "../../../../../node/rpc/metrics/metric_kinds.ts";
import type { Maker } from "./maker.ts";
import type { MarketDecision } from "./strategy.ts";

export function addMakerMetrics({ gauge }: MetricKinds, maker: Maker): void {
  const { terms, asset } = maker;
  const scale = 10 ** (asset.decimals - asset.grainDigits);
  const byFeed = (pick: (market: MarketDecision) => number) => () =>
    maker.last?.decision.markets.filter(({ state }) => state !== "unlisted").map((each) => [{ feed: each.feed }, pick(each)] as const);
  const quoting = byFeed(({ state }) => Number(state === "quoting" && maker.problem === undefined));
  const positions = byFeed(({ position }) => position / scale);
  gauge(
    "maker_loss",
    "Capital less equity; negative for a profit",
    () => maker.last && (terms.capital - maker.last.seen.account.equity) / scale,
  );
  gauge("maker_loss_limit", "What the maker may lose", () => terms.lossLimit / scale);
  gauge("maker_backstop", "What its standing offer still takes", () => maker.last && maker.last.seen.account.backstop / scale);
  gauge("maker_failing", "1 if its last round has failed, or it waits for its capital", () => Number(maker.problem !== undefined));
  gauge("maker_quoting", "1 while it quotes this market", quoting, ["feed"]);
  gauge("maker_position", "The value of its position; negative if short", positions, ["feed"]);
}

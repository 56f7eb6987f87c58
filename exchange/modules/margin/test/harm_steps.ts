/** Steps for written plans, each with its usual arguments. */

import type { Step, StepOf } from "../sim/harm/steps.ts";

const builderOf =
  <Move extends Step["move"]>(move: Move, usual: Omit<StepOf<Move>, "move">) =>
  (fields: Partial<StepOf<Move>> = {}) =>
    ({ move, ...usual, ...fields }) as StepOf<Move>;
const LONG = { who: "medium", market: "coin", side: "buy", worse: 0 } as const;
export const trader = builderOf("trader", {
  side: "buy",
  coin: 500_000,
  token: 0,
  leverage: 9.7,
  stop: 0,
  resting: 0,
  restingKind: "exits",
});
export const position = builderOf("position", { ...LONG, leverage: 5 });
export const orders = builderOf("orders", { ...LONG, mode: "atTouch", isReduceOnly: false, count: 168, each: 12, lifeMs: 0, when: "once" });
export const lossLimit = builderOf("lossLimit", { who: "medium", limit: 1, when: "once" });
export const price = builderOf("price", { feed: "coin", percent: -6, seconds: 2, isAwaited: true });
export const book = builderOf("book", { market: "coin", depth: 2_000_000, spread: 1 });
export const auctions = builderOf("auctions", { market: "coin", batchSeconds: 1 });
export const close = builderOf("close", { cancelsFirst: false });
export const stops = builderOf("stops", { ...LONG, count: 32, distance: 0.5, when: "once" });

/** X501: which due announcements wait for a perpetual. */

import type { Announced } from "../../../../types/venue/announcement.ts";
import { oracles } from "../../../oracles/api.ts";
import { margin } from "../../api.ts";
import type { Model } from "./store.ts";

const WAITING = ["setTerms", "setTick", "settleContract", "repayFromFund"] as const;

export function mustWait(model: Model, { module, operation, payload }: Announced): boolean {
  const { store, context } = model;
  const { setFeed } = oracles.operations;
  if (module === oracles.id && operation === setFeed.number) {
    const feed = context.oracles.feedOf(setFeed.decode(payload, 0)?.symbol ?? "");
    const onFeed = store.contracts.filter(({ listing }) => feed !== 0 && context.oracles.numbersOf(feed).includes(listing.feed));
    return onFeed.some(({ market, status }) => status !== "stale" && isInterrupted(model, market));
  }
  const name = WAITING.find((each) => module === margin.id && margin.operations[each].number === operation);
  const input = name === undefined ? undefined : margin.operations[name].decode(payload, 0);
  return input !== undefined && isInterrupted(model, input.market);
}

export function isInterrupted({ store, context }: Model, market: number): boolean {
  const contract = store.contractOf(market);
  if (contract === undefined || contract.mark === 0n || contract.status === "settling") return false;
  return contract.status !== "live" || contract.breakerUntilMs > 0 || context.block.timeMs - contract.validMs >= 30_000;
}

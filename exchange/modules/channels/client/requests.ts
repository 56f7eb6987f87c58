/** CH8: typed requests to providers and towers. */

import {
  type ChannelResponse,
  type ProviderRequest,
  providerRequest,
  response,
  towerRequest,
  type WatchRequest,
} from "../wire/messages.ts";
import type { ChannelLink } from "./ports.ts";

/** Undefined: no valid response came in time. */
export const askProvider = async (link: ChannelLink, request: ProviderRequest, deadlineMs: number): Promise<ChannelResponse | undefined> =>
  response.read(await link.request(providerRequest.write(request), deadlineMs));

/** CH7: returns whether there are towers, and all have synced the state. */
export async function notifyTowers(
  towers: readonly ChannelLink[],
  signed: Omit<WatchRequest, "type">,
  deadlineMs: number,
): Promise<boolean> {
  if (towers.length === 0) return false;
  const request = towerRequest.write({ type: "watch", ...signed });
  const responses = await Promise.all(towers.map((tower) => tower.request(request, deadlineMs)));
  return responses.every((each) => response.read(each)?.type === "watching");
}

/** Runs tasks one after another. */
export function createQueue(): <Result>(task: () => Promise<Result>) => Promise<Result> {
  let last: Promise<unknown> = Promise.resolve();
  return (task) => {
    const result = last.then(task);
    // The caller gets the error.
    last = result.catch(() => undefined);
    return result;
  };
}

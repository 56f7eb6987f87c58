/** Lets a node of a short chain in this process begin by state sync. */

import { createNetwork } from "../../p2p/network.ts";

/** These few blocks would overtake the snapshot, so none arrives before its pages are requested. */
export const withoutEarlyBlocks: typeof createNetwork = async (options) => {
  const network = await createNetwork(options);
  const { request } = network;
  let isLoading = false;
  const delayed: typeof request = async (peer, wanted, bounds) => {
    isLoading ||= wanted.type === "parts";
    return wanted.type === "blocks" && !isLoading ? { type: "blocks", blocks: [], openings: [] } : request(peer, wanted, bounds);
  };
  return Object.assign(network, { request: delayed });
};

type Status = { readonly finalHeight: number; readonly oldestHeight: number };

export async function untilStatus(url: string, isReached: (status: Status) => boolean): Promise<Status> {
  for (; ; await new Promise((resolve) => setTimeout(resolve, 50))) {
    const status = (await (await fetch(`${url}/v1/status`)).json()) as Status;
    if (isReached(status)) return status;
  }
}

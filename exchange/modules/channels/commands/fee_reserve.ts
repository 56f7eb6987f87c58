/** CH14: a provider and a tower keep enough of the fee asset to answer in all their channels, at the highest prices. */

import type { Client } from "../../../../client/modules/client.ts";
import { readFees } from "../../../../client/modules/fee_reserve.ts";
import { channels } from "../api.ts";
import type { ChannelChain, ChannelPorts } from "../client/ports.ts";
import { recordsOf } from "../client/records.ts";

/** For each channel. */
const MOVES = 20;

/** What the account has beyond the fees for so many channels. Below 0 if it lacks some. */
async function spareOf(client: Client, count: number): Promise<bigint> {
  const [fees, { units, cold }] = await Promise.all([readFees(client), client.balance()]);
  // CH11: of the most expensive move.
  const each = Object.keys(channels.operations).map((name) => Number(fees.highestOf(channels, name)));
  return units + (cold?.units ?? 0n) - BigInt(count * MOVES) * BigInt(Math.max(...each));
}

/** Whether a tower can pay for one more channel. */
export const hasTowerFees = async (client: Client, ports: ChannelPorts): Promise<boolean> =>
  (await spareOf(client, (await recordsOf(ports, "tower").channels()).length + 1)) >= 0n;

/** The chain of `ports`, which does not send a joining that would break into the reserve. */
export function keepingFees(client: Client, ports: ChannelPorts, assets: readonly [number, number]): ChannelChain {
  const { chain } = ports;
  /** By joinings that a balance may not show yet. */
  let locking = 0n;
  return {
    ...chain,
    async send(moves, options) {
      const [move] = moves;
      if (move?.name !== "channelJoin") return chain.send(moves, options);
      const { feeAsset } = (await client.chain()).genesis.parameters;
      const count = (await recordsOf(ports, "provider").channels()).length;
      const amount = (assets[0] === feeAsset ? move.input.amount0 : 0n) + (assets[1] === feeAsset ? move.input.amount1 : 0n);
      locking += amount;
      const needed = locking;
      try {
        return (await spareOf(client, count)) < needed ? ["too little would be left for fees"] : await chain.send(moves, options);
      } finally {
        locking -= amount;
      }
    },
  };
}

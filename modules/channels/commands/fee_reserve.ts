/** CH1: a provider keeps enough of the fee asset to answer in all its channels. */

import type { ChannelChain, ChannelPorts } from "../../../client/channels/ports.ts";
import { recordsOf } from "../../../client/channels/records.ts";
import type { Client } from "../../../client/modules/client.ts";
import { costsIn } from "../../../types/modules/costs.ts";
import { channels } from "../api.ts";

/** For each channel. */
const MOVES = 20;
/** CH11: of the most expensive move. It counts before revision 1 too, since a channel may outlive the raise. */
const MOVE_GAS = Math.max(...Object.values(costsIn(channels).gas));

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
      const { feeAsset, feePerTransaction, feePerOperation } = (await client.chain()).genesis.parameters;
      const count = (await recordsOf(ports, "provider").channels()).length;
      const amount = (assets[0] === feeAsset ? move.input.amount0 : 0n) + (assets[1] === feeAsset ? move.input.amount1 : 0n);
      locking += amount;
      const needed = locking + BigInt(count * MOVES) * BigInt(feePerTransaction + MOVE_GAS * feePerOperation);
      try {
        const { units, cold } = await client.balance();
        return units + (cold?.units ?? 0n) < needed ? ["too little would be left for fees"] : await chain.send(moves, options);
      } finally {
        locking -= amount;
      }
    },
  };
}

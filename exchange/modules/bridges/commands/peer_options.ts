/** The options that name the other chain and time a packet. `sealstone pay` has them too, so this file imports nothing of the bridges. */

import { type Command, Option } from "commander";

export const withPeer = (command: Command): Command =>
  command
    .addOption(new Option("--peer <url>", "a node of the other chain; default: the testnet's other cluster").env("SEALSTONE_PEER"))
    .option("--peer-checkpoint <epoch:hash[:timeMs]>", "as --checkpoint, for the other chain");

export const withPacketOptions = (command: Command): Command =>
  withPeer(command)
    .option("--valid <time>", "the packet is refunded if it arrives later (default: 10m)")
    .option("--wait <time>", "how long to wait for its result (default: 1m)");

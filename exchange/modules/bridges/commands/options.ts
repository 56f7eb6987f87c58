/** What the commands of bridges share: the peer's node, and how a packet's result is printed. */

import type { Command } from "commander";
import { type Bridge, bridges, ClientError, type PacketReceipt, type Signer } from "../../../../client/index.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { durationOf } from "../../../../command/duration.ts";
import { CommandFailure, EXIT_CODES, usageFailure } from "../../../../command/failure.ts";
import { type JsonChoice, printResult } from "../../../../command/result.ts";
import { clientOf, printable, sent, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { baseUrlOf } from "../../../../command/sdk/node_option.ts";
import { readSigner, type SignerChoice } from "../../../../command/sdk/testnet_account.ts";
import { peerUrlsOf } from "../../../../command/testnet_registry.ts";
import { withSigner } from "../../../command/sdk/trading.ts";
import { VALID_MS_MAX } from "../wire/terms.ts";

export interface PeerChoice extends TrustChoice {
  readonly peer?: string | undefined;
  readonly peerCheckpoint?: string | undefined;
}

export interface PacketChoice extends PeerChoice, SignerChoice, JsonChoice {
  readonly bridge: string;
  readonly valid?: string | undefined;
  readonly wait?: string | undefined;
}

/** These refusals come before anything is signed, and are no sign of a lying node. */
const USAGE = ["bridgeNotFound", "routeNotFound", "otherPeer", "bridgeUnproven", "bridgeFrozen", "belowMinimum", "subaccountNotFound"];

export const withKey = (command: Command): Command => withTrustOptions(withSigner(command));

/** `chain` is the peer's id. It picks among a testnet's clusters, and is enforced if the user has pinned this chain. */
export async function peerOf(
  choice: PeerChoice,
  { chain, signer }: { readonly chain?: string | undefined; readonly signer?: Signer | undefined },
) {
  const urls = choice.peer === undefined ? peerUrlsOf(baseUrlOf(choice.node)) : [choice.peer];
  const pinned = { chain: choice.chain === undefined ? undefined : chain, checkpoint: choice.peerCheckpoint };
  const clients = urls.map((node) => clientOf({ node, ...pinned }, signer));
  if (clients.length === 1) return clients[0] as Client;
  for (const client of clients) if ((await explained(client.chain())).chainId === chain) return client;
  throw usageFailure("name a node of the other chain with --peer URL");
}

/** With `signsThere`, the key also opens on the peer what the packet needs. */
export async function bridgeOf(choice: PacketChoice, { signsThere }: { readonly signsThere: boolean }) {
  const signer = await readSigner(choice);
  const client = clientOf(choice, signer).use(bridges);
  const chain = (await explained(client.bridges.list())).find(({ bridge }) => bridge === choice.bridge)?.peerChain;
  if (chain === undefined) throw usageFailure(`the chain has no bridge ${JSON.stringify(choice.bridge)}; see: sealstone bridge show`);
  const peer = await peerOf(choice, { chain, signer: signsThere ? signer : undefined });
  const bridge: Bridge = client.bridges.connect(choice.bridge, peer);
  return { client, peer, bridge };
}

export function timesOf({ valid, wait }: PacketChoice) {
  const msOf = (text: string | undefined, name: string) =>
    text === undefined ? undefined : Math.ceil(durationOf(text, { name, plainUnit: "s", minMs: 1, maxMs: VALID_MS_MAX }));
  return { validMs: msOf(valid, "--valid"), waitMs: msOf(wait, "--wait") };
}

/** As `sent`, with the exit codes of the failures of bridges. */
export function explained<T>(call: Promise<T>): Promise<T> {
  return sent(
    call.catch((error: unknown) => {
      if (error instanceof ClientError && error.reason === "packetPending") throw new CommandFailure("liveness", printable(error.message));
      if (error instanceof ClientError && error.reason === "payeeNotFound" && error.type === "notSent")
        throw usageFailure(printable(error.message));
      throw error instanceof ClientError && USAGE.includes(error.reason) ? usageFailure(printable(error.message)) : error;
    }),
  );
}

/** Returns the exit code. `what` is such as "Paid 5 USD to …", and `fields` say the same in JSON. */
export async function reportPacket(
  sending: Promise<PacketReceipt>,
  what: string,
  { json }: JsonChoice,
  fields: object = {},
): Promise<number> {
  const { packet, result, isDelivered, hash, height } = await explained(sending);
  const held = result === "claim" ? "; it is above the route's limit, and is held there as a claim" : "";
  const text = isDelivered ? `${what} (packet ${packet}, proven)${held}` : `Packet ${packet} failed (${result}), and was refunded`;
  printResult({ packet, result, isDelivered, hash, height, ...fields }, { json, text, pipe: "text" });
  return isDelivered ? EXIT_CODES.ok : EXIT_CODES.usage;
}

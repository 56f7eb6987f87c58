/** Loads a front end before its run begins. */

// The SDK imports these lazily, which would take more turns in the first run of a process than in later ones.
import "../../../../client/floor_proof.ts";
import "../../../client/link_events.ts";
import "../../../../client/links/order_link.ts";
import "../../../../client/modules/rejection.ts";

import { findPeer } from "../../../../command/peers.ts";
import type { Access, FrontEnd } from "../front_end.ts";
import type { FrontEndName } from "../plan.ts";
import type { World } from "../world.ts";

export type Opener = (access: Access, world: World) => FrontEnd | Promise<FrontEnd>;

/** A text says why the front end cannot run here. */
export type Openers = ReadonlyMap<FrontEndName, Opener | string>;

const PEERS: Partial<Record<FrontEndName, string>> = { ccxt: "ccxt", fix: "jspurefix" };

const LOADERS: Readonly<Record<FrontEndName, () => Promise<Opener>>> = {
  sdk: async () => (await import("./sdk.ts")).openSdk,
  sender: async () => (await import("./senders.ts")).openSender,
  trader: async () => (await import("./senders.ts")).openTrader,
  // The name is computed, because the ticket's code is checked with the types of browsers.
  ticket: async () => (await import(new URL("../../dashboard/simulated_ticket.ts", import.meta.url).href)).openTicket,
  ccxt: async () => (await import("./ccxt.ts")).openCcxt,
  fix: async () => (await import("./fix.ts")).openFix,
  hyperliquid: async () => (await import("./hyperliquid.ts")).openHyperliquid,
};

export async function loadFrontEnd(name: FrontEndName): Promise<Opener | string> {
  const peer = PEERS[name];
  if (peer !== undefined && findPeer(peer) === undefined) return `${peer} is not installed; run "sealstone install ${peer}"`;
  return await LOADERS[name]();
}

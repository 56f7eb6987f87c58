/** `createClient(…).use(bridges)`: tokens, calls and pledges between two chains, in symbols and decimals. The methods throw ClientError. */

import { parseAmount } from "../../../../client/modules/amounts.ts";
import type { Client, ClientExtension } from "../../../../client/modules/client.ts";
import { inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { ModuleClient, OperationOptions, ReadOptions, Receipt } from "../../../../client/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Governed } from "../../venue/client/govern.ts";
import { bridges as api, type BridgeRecord } from "../api.ts";
import { remoteAccountOf } from "../crypto/packets.ts";
import { endOf, READ } from "./end.ts";
import * as packets from "./packets.ts";
import { createPairing, type Ends, reverseOf } from "./pairing.ts";
import { createResults, type PacketReceipt, type ResultOptions } from "./results.ts";
import { type BridgeLimit, governOrGuard, type NewEnd, type NewRoute, openEnd, openRoute, type Routed, setLimit } from "./venue.ts";
import { type BridgeSummary, type BridgeView, viewOf } from "./views.ts";

export type { BridgeCall, BridgePledge, BridgeTransfer, PacketOptions } from "./packets.ts";
export type { RelayerEvent } from "./relayer/events.ts";
export { type Relayer, type RelayerOptions, startRelayer } from "./relayer/index.ts";
export type { BridgeLimit, BridgeSummary, BridgeView, NewRoute, PacketReceipt, Routed };

/** One bridge, from this chain to its peer. The methods that send resolve with the packet's proven result, also if that is a failure. If
 *  none comes in time they throw "packetPending": the packet is still under way, and `retry()` of the error waits again. */
export interface Bridge {
  /** Pays an account of the peer. */
  send(transfer: packets.BridgeTransfer): Promise<PacketReceipt>;
  /** Runs operations on the peer as `remoteAccount()`. */
  call(call: packets.BridgeCall): Promise<PacketReceipt>;
  /** Locks an asset at its source chain, and posts its vouchers as your collateral on the other chain. The source chain's client must
   *  sign. */
  pledge(pledge: packets.BridgePledge): Promise<PacketReceipt>;
  /** Takes such collateral back to its source chain, as far as margin allows. The trading chain's client must sign. */
  release(release: packets.BridgePledge): Promise<PacketReceipt>;
  /** The result of the packet that a transaction of this chain has sent, as after `client.resume`. */
  result(receipt: Receipt, options?: ResultOptions): Promise<PacketReceipt>;
  /** The proven records of both ends. Throws "otherPeer" or "falseCheckpoint" if they do not belong together. */
  status(options?: Pick<ReadOptions, "signal">): Promise<{ readonly here: BridgeRecord; readonly peer: BridgeRecord }>;
  /** The account as which your calls run on the peer. */
  remoteAccount(): AccountId;
}

/** What `use(bridges)` adds to a client. */
export interface BridgesClient {
  /** `peer` is a client of the other chain. With an account, it opens what a packet needs there. Makes no request. */
  connect(name: string, peer: Client): Bridge;
  /** As one node reports them. */
  list(options?: ReadOptions): Promise<readonly BridgeSummary[]>;
  /** With its routes and claims, as one node reports them. */
  show(name: string): Promise<BridgeView>;
  /** Has a due claim paid to its payee. Anybody may. */
  claim(name: string, claim: number, options?: OperationOptions): Promise<Receipt>;
  /** For the venue: opens this end with the peer's present validators, or announces that (X64). It cannot be changed later. */
  open(end: NewEnd, options?: OperationOptions): Promise<Governed & { readonly peerChain: string }>;
  /** For the venue: opens this end of a route, or announces that. */
  route(route: NewRoute, options?: OperationOptions): Promise<Routed>;
  /** For the venue. A higher limit applies after 48 hours. The guardian can lower one at once. */
  limit(limit: BridgeLimit, options?: OperationOptions): Promise<Governed>;
  /** For the guardian or the venue: stops this end until a plan thaws it. Before revision 5: for a day, once a week. */
  freeze(name: string, options?: OperationOptions): Promise<Governed>;
  /** The module's own operations, tables, queries and events, in smallest units. */
  readonly module: ModuleClient<typeof api>;
}

/** The extension for bridges and pledges: `createClient(options).use(bridges)`. */
export const bridges: ClientExtension<"bridges", BridgesClient> = {
  name: "bridges",
  extend(client) {
    const raw = client.use(api).bridges;
    const nameOf = (name: string): string => endOf(client, name).bridge;
    return {
      connect: (name, peer) => connect({ here: endOf(client, name), peer: endOf(peer, name) }),
      list: async (options) => orThrow(await raw.status({}, options), READ).value?.bridges ?? [],
      show: async (name) => viewOf(endOf(client, name)),
      claim: async (name, claim, options) => client.send([raw.operations.claim({ bridge: nameOf(name), claim })], options),
      open: (end, options) => openEnd(client, end, options),
      route: (route, options) => openRoute(client, route, options),
      limit: (limit, options) => setLimit(client, limit, options),
      freeze: async (name, options) => governOrGuard(client, raw.operations.pause({ bridge: nameOf(name) }), options),
      module: raw,
    };
  },
};

function connect(ends: Ends): Bridge {
  const wayOf = (way: Ends) => ({ pairing: createPairing(way), follow: createResults(way) });
  const [forth, back] = [wayOf(ends), wayOf(reverseOf(ends))];

  /** A pledge starts at the asset's source chain and a release at the other end, whichever of them this chain is. */
  async function move(request: packets.BridgePledge, { isFromHome }: { readonly isFromHome: boolean }): Promise<PacketReceipt> {
    packets.checkPledge(request);
    const amount = await parseAmount(ends.here.client, request.amount, "amount");
    const route = await forth.pairing.routeOf(amount);
    const [way, { asset }] = route.here.isHome === isFromHome ? [forth, route.here] : [back, route.peer];
    if (way === back && ends.peer.client.account !== packets.senderOf(ends.here))
      throw inputError("This starts on the peer's chain. Give its client the same `account`.");
    const send = isFromHome ? packets.pledgeOver : packets.releaseOver;
    return way.follow(await send(way.pairing, { ...request, amount: { asset, units: amount.units } }), request);
  }

  return {
    send: async (transfer) => forth.follow(await packets.transferOver(forth.pairing, transfer), transfer),
    call: async (call) => forth.follow(await packets.callOver(forth.pairing, call), call),
    pledge: (pledge) => move(pledge, { isFromHome: true }),
    release: (release) => move(release, { isFromHome: false }),
    result: (receipt, options = {}) => forth.follow(receipt, options),
    async status({ signal } = {}) {
      const { here, peer } = await forth.pairing.prove({ isLatest: false, signal });
      return { here: here.record, peer: peer.record };
    },
    remoteAccount: () => remoteAccountOf(ends.here.bridge, packets.senderOf(ends.here)),
  };
}

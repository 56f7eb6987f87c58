/** The network of one node, from its configuration and keys. */

import { randomBytes } from "node:crypto";
import { keepAccepting } from "../../command/accepting.ts";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { lookUpName } from "../../command/names/resolver.ts";
import { leastDeltaMsOf } from "../../consensus/distance.ts";
import { signEd25519, verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { isConsortium } from "../../crypto/planned_consortium.ts";
import { memberBindingOf } from "../../engine/replica/epochs/choose_set.ts";
import type { Network, PeerAddresses } from "../../p2p/interface.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { createNetwork } from "../../p2p/network.ts";
import type { NetworkOptions } from "../../p2p/options.ts";
import { type AccountId, ValidatorIndex } from "../../types/ids.ts";
import { createBuilderCheck } from "../builder/setup.ts";
import type { NodeConfig, PeerConfig } from "../config/config.ts";
import { requireValidatorIndex } from "../config/peer_warnings.ts";
import { type NodeEpochs, unlessFixed } from "../machine/epochs.ts";
import type { Machine } from "../machine/machine.ts";
import { socketBudget } from "../operator/open_files.ts";
import type { ArrivalHandlers } from "./arrivals.ts";
import { closedOptionsOf } from "./closed.ts";
import { crowdedLimits } from "./crowding.ts";
import { withKeptPorts } from "./kept_ports.ts";
import { ownStatusOf } from "./own_status.ts";
import { openRenewable, type RenewableNetwork } from "./renewable_network.ts";
import { StandbyConnections } from "./standby.ts";
import { nameOfLink } from "./validator_links.ts";

interface NetworkParts {
  readonly config: NodeConfig;
  readonly machine: Machine;
  readonly arrivals: ArrivalHandlers;
  readonly open: typeof createNetwork | undefined;
}

/** Listens and dials when the promise resolves. Throws CommandFailure "environment" when an address cannot be listened on. */
export function startNetwork(parts: NetworkParts): Promise<RenewableNetwork> {
  const standby = new StandbyConnections();
  return openRenewable((before) => openNetwork(parts, before, standby), standby);
}

/** RS10: the time in which a new holder of the lease has to vote, and the part of it that closing its old connections may take. */
const TAKEOVER_MS = 5_000;
const ROLE_CHANGE_STOP_MS = 100;

/** Our link number, on a chain whose validator set can change. */
const ownNumberOf = ({ links, own }: NodeEpochs): ValidatorIndex | undefined => own && links.numberOf(own.ed25519PublicKey);

/** Undefined while the network knows validators by their index in genesis alone. */
const followedEpochsOf = ({ upgradedChain }: NodeConfig, { epochs }: Machine): NodeEpochs | undefined =>
  upgradedChain ? epochs : unlessFixed(epochs);

/** Keeps the network in step with the validator set. Call the result after executing blocks. Returns undefined if the set can never change. */
export function followValidators(
  { config, machine }: Pick<NetworkParts, "config" | "machine">,
  {
    network,
    onRenewed,
    onFailure,
  }: { readonly network: RenewableNetwork; readonly onRenewed: () => void; readonly onFailure: (error: unknown) => void },
): (() => void) | undefined {
  const { epochs } = machine;
  if (epochs === undefined) return undefined;
  let own = ownNumberOf(epochs);
  let opened = followedEpochsOf(config, machine);
  let members = machine.application.query("candidates").all;
  return () => {
    // E13: a new address takes effect at once. The table is the same object until it changes.
    const before = members;
    members = machine.application.query("candidates").all;
    if (!epochs.links.refresh() && members === before) return;
    const number = ownNumberOf(epochs);
    if (number === own && opened !== undefined) return network.renumber(peersOf(config, machine));
    // E45: a network that was opened for a fixed set is also opened again, once.
    own = number;
    opened = epochs;
    network.renew().then(onRenewed, onFailure);
  };
}

/** The peers to dial: the configured validators, and the addresses that validators have published on chain (E13). A former validator
 *  dials us. A node that needs links (E2) also lists validators without a known address, so that they count as unreachable until they
 *  dial it. */
function peersOf(config: NodeConfig, machine: Machine): readonly PeerAddresses[] {
  const { identity, application } = machine;
  const epochs = followedEpochsOf(config, machine);
  const configured = new Map(config.peers.map(({ validator, addresses }) => [validator, addresses]));
  // CN4: a full node may also list other full nodes, which are its contacts.
  if (epochs === undefined) return config.peers.filter(({ validator }) => validator !== undefined || !config.observer).map(namedPeer);
  // A member publishes its address while it is a full node, whose peer id is temporary, so the id is removed. The handshake
  // authenticates the peer.
  const reported = new Map(application.query("candidates").all.map(({ id, address }) => [id, address.replace(/\/p2p\/[^/]*$/, "")]));
  const found = new Map<ValidatorIndex, readonly string[]>();
  for (const validator of epochs.links.sets.slice(1).flatMap(({ validators }) => validators)) {
    const number = epochs.links.numberOf(validator.ed25519PublicKey);
    const { member } = memberBindingOf(validator);
    const genesisIndex = identity.genesis.validators.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === (member as string));
    // A standby dials its own validator only where the configuration says, since the address on the chain may be its own.
    const own = ownNumberOf(epochs);
    const published = number === own ? undefined : reported.get(member);
    const addresses = [published ?? "", ...(configured.get(genesisIndex) ?? [])].filter((address) => address !== "");
    if (number !== undefined && (addresses.length > 0 || (own !== undefined && number !== own))) found.set(number, [...new Set(addresses)]);
  }
  return [...found].map(([validator, addresses]) => ({ validator, addresses }));
}

const namedPeer = (peer: PeerConfig): PeerAddresses => ({
  validator: ValidatorIndex.of(requireValidatorIndex(peer)),
  addresses: peer.addresses,
});

/** `before`: the addresses of the network that this one replaces. */
async function openNetwork(parts: NetworkParts, before: readonly string[], standby: StandbyConnections): Promise<Network> {
  const { config, machine, arrivals, open = createNetwork } = parts;
  const { identity, validators, application, remoteSigner } = machine;
  const epochs = followedEpochsOf(config, machine);
  const { keys, chainId, genesis } = identity;
  const number = epochs === undefined ? identity.self : ownNumberOf(epochs);
  // RS9: without the lease we are a full node.
  const self = remoteSigner?.isActive === false ? undefined : number;
  // A validator that joined after genesis proves its key as an account, like a builder.
  const builder = self !== undefined && self >= genesis.validators.length ? epochs?.own?.ed25519PublicKey : identity.builder;
  const hasClaim = self !== undefined || builder !== undefined;
  const isCandidate = isConsortium(genesis) && identity.isValidator && remoteSigner === undefined;
  const peers = peersOf(config, machine);
  try {
    const options: NetworkOptions = {
      chainId,
      validators,
      ...(epochs === undefined ? {} : { numbers: epochs.links, nameOf: (link) => nameOfLink(epochs, link) }),
      self,
      builder: builder as AccountId | undefined,
      // A full node gets a new node key in each process: nobody dials it, and two processes with one key file must not displace each
      // other. OG9: the closed nodes of a consortium know a candidate by its key.
      nodeSeed: self === undefined && !isCandidate ? new Uint8Array(randomBytes(32)) : identity.nodeSeed,
      signHandshake: hasClaim && keys !== undefined ? (message) => signEd25519(keys.ed25519Seed, message) : undefined,
      ...(remoteSigner && { stopMsMax: ROLE_CHANGE_STOP_MS }),
      ...(remoteSigner && hasClaim && { signRemotely: remoteSigner.sign, hurriesForMs: TAKEOVER_MS }),
      verifyEd25519,
      listen: config.announce.length === 0 ? withKeptPorts(config.listen, before) : config.listen,
      announce: config.announce,
      peers: peers.filter(({ validator }) => validator !== self),
      // The current validators may differ from those that the configuration was written for.
      contacts: config.peers.flatMap(({ validator, addresses }) => (epochs === undefined && validator !== undefined ? [] : addresses)),
      closed: closedOptionsOf(config, machine),
      exchangesAddresses: true,
      hasFastFinality: () => application.query("fastFromHeight") !== undefined,
      ...protocolsOf(machine),
      handlers: {
        ...arrivals,
        isBuilder: createBuilderCheck(application),
        currentStatus: () => ownStatusOf(machine),
      },
      limits: limitsOf(config, machine),
      lookup: lookUpName,
      keepAccepting,
      randomBytes,
      nowMs: () => performance.now(),
      isLocalCluster: isLocal(config),
    };
    if (self !== undefined) return await open({ ...options, warm: standby.take() });
    if (remoteSigner !== undefined) await standby.open({ ...options, self: number, nodeSeed: identity.nodeSeed });
    return await open(options);
  } catch (cause) {
    await standby.stop();
    if (cause instanceof CommandFailure) throw cause;
    const where = config.listen.join(", ");
    throw new CommandFailure(
      "environment",
      `cannot listen on ${where} (${messageOf(cause)}); free the port or change "listen" (port 0: any)`,
      {
        cause,
      },
    );
  }
}

const limitsOf = (config: NodeConfig, { identity: { genesis }, distance }: Machine): NetworkOptions["limits"] => ({
  ...(isLocal(config) ? crowdedLimits(genesis.validators.length) : NETWORK_LIMITS),
  inboundSocketsMax: socketBudget(config.listen).inboundSocketsMax,
  get batchWaitMs() {
    return leastDeltaMsOf({ ...genesis.parameters, roundTripMs: distance.roundTripMs }) / 2;
  },
});

/** NM7: the modules' code runs beside the ledger. */
const protocolsOf = ({ protocols, ledger: { host } }: Machine): Pick<NetworkOptions, "inquiries" | "exchanges"> => ({
  inquiries: protocols.inquiries.map((each) => ({ ...each, read: (response) => host.readInquiry(each.name, response) })),
  exchanges: protocols.exchanges.map((each) => ({ ...each, respond: (request) => host.respondToExchange(each.protocol, request) })),
});

/** Whether all addresses are local. Many nodes then share one IP address, so per-address limits do not apply. */
function isLocal(config: NodeConfig): boolean {
  const addresses = [...config.listen, ...config.peers.flatMap((peer) => peer.addresses)];
  return addresses.every((address) => /^\/(ip4\/127\.|ip6\/::1\/|dns[46]?\/localhost\/)/.test(address));
}

/** A full node's network stack without the node, in its own process at the lowest priority. It listens for a while, then requests pages
 *  from each validator as in a state sync, and discards them. So it costs the validators as much as a new node on another machine, but
 *  uses little of their CPU and none of their disk. */

import { randomBytes } from "node:crypto";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { genesisBlockHash, validatorSetContext } from "../../crypto/hashes.ts";
import { PORTION_PARTS } from "../../engine/replica/state_sync/loading.ts";
import { REQUESTS_PER_PEER } from "../../engine/replica/state_sync/sources.ts";
import { readConfig } from "../../node/config/config.ts";
import { readIdentity } from "../../node/config/identity.ts";
import { createLogger } from "../../node/operator/logger.ts";
import type { Network } from "../../p2p/interface.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { createNetwork } from "../../p2p/network.ts";
import { TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import type { ChunkName } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { Height, ValidatorIndex, View } from "../../types/ids.ts";
import type { PeerKey } from "../../types/sender.ts";
import { offeredNamesOf } from "./long_network.ts";
import { notifyEvent, takeLowestPriority, type WatchedNode, watchProcess } from "./watched_node.ts";

export interface ReaderPlan {
  /** The configuration of a full node. */
  readonly configFile: string;
  /** The configuration of the validator whose store has the names of the pages. */
  readonly serverConfigFile: string;
  readonly listeningMs: number;
}

const DEADLINE_MS = 30_000;

/** Emits "started" when it is connected to all validators, "loading" when it begins to request, and "loaded" before it ends. */
export const watchReader = (plan: ReaderPlan): WatchedNode => watchProcess(import.meta.filename, plan);

async function connect(configFile: string, state: { readonly isLoading: boolean }): Promise<Network> {
  const config = await readConfig(configFile);
  const { chainId, genesis } = await readIdentity(config, TESTNET_PASSPHRASE, createLogger({ level: "error", name: configFile }).log);
  const { epoch, validators } = genesis;
  const status = { epoch, view: View.ZERO, finalHeight: Height.ZERO, finalHash: genesisBlockHash(chainId), oldestHeight: Height.ZERO };
  const drop = (): void => undefined;
  const network = await createNetwork({
    chainId,
    validators: validatorSetContext({ epoch, validators }),
    self: undefined,
    builder: undefined,
    signHandshake: undefined,
    nodeSeed: new Uint8Array(randomBytes(32)),
    verifyEd25519,
    randomBytes,
    nowMs: () => performance.now(),
    listen: config.listen,
    announce: [],
    limits: NETWORK_LIMITS,
    isLocalCluster: true,
    peers: config.peers.map(({ validator = 0, addresses }) => ({ validator: ValidatorIndex.of(validator), addresses })),
    handlers: {
      onMessage: drop,
      onPeerStatus: drop,
      onPeerGone: drop,
      onValidatorLink: drop,
      onDuplicateNode: drop,
      onEvent: drop,
      onGossipedTransactions: async () => false,
      isBuilder: () => false,
      currentStatus: () => status,
      wantsGossip: () => !state.isLoading,
      busyShare: () => 0,
      onRequest: async () => ({ type: "status", status }),
    },
  });
  for (const endMs = performance.now() + DEADLINE_MS; network.peers.length < validators.length; await sleep(50)) {
    assert(performance.now() < endMs, "all validators answer");
  }
  return network;
}

async function run({ configFile, serverConfigFile, listeningMs }: ReaderPlan): Promise<void> {
  const state = { isLoading: false };
  const network = await connect(configFile, state);
  notifyEvent("started");
  await sleep(listeningMs);
  const left: ChunkName[] = [...offeredNamesOf(serverConfigFile)];
  const bounds = { deadlineMs: DEADLINE_MS, signal: new AbortController().signal };
  const askInTurn = async (peer: PeerKey): Promise<void> => {
    while (left.length > 0) {
      const names = left.splice(0, PORTION_PARTS);
      const answer = await network.request(peer, { type: "parts", names }, bounds);
      assert(answer.type === "parts" && answer.parts.length === names.length, "each validator has all pages");
    }
  };
  state.isLoading = true;
  notifyEvent("loading");
  await Promise.all(network.peers.flatMap(({ peer }) => Array.from({ length: REQUESTS_PER_PEER }, () => askInTurn(peer))));
  notifyEvent("loaded");
  await network.stop();
}

if (import.meta.main) {
  takeLowestPriority();
  await run(JSON.parse(process.argv[2] ?? "") as ReaderPlan);
  process.exit();
}

/** What strangers can send to a full node: requests, and transactions of each kind by RPC and by gossip. Each flood goes as fast as the
 *  node answers, and ignores the pauses that refusals ask for. */

import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf, genesisBlockHash, validatorSetContext } from "../../crypto/hashes.ts";
import type { Network } from "../../p2p/interface.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { createNetwork } from "../../p2p/network.ts";
import { createSealedSource, loadGeneratorSealer } from "../../testnet/load/sealed_source.ts";
import { createTransferSource, type FundedAccount } from "../../testnet/load/transactions.ts";
import type { RpcClient } from "../../testnet/monitor/rpc_client.ts";
import { assert } from "../../types/assert.ts";
import type { Genesis } from "../../types/genesis.ts";
import { Height, View } from "../../types/ids.ts";
import { SEALED_EXPIRY_HEIGHTS_MAX } from "../../types/limits.ts";
import type { SealingKey } from "../../types/sealing/sealing.ts";
import { transactionBatchCodec } from "../../types/transactions/transaction_list.ts";

export interface FloodTarget {
  readonly genesis: Genesis;
  readonly sealingKey: SealingKey;
  readonly client: RpcClient;
  /** The full node's RPC and its peer address. */
  readonly rpc: string;
  readonly address: string;
  /** Senders that nothing else uses. */
  readonly accounts: readonly FundedAccount[];
  readonly finalHeight: () => number;
}

export interface Flood {
  readonly name: string;
  /** Whether its transactions are executed and pay, which makes it ordinary load. */
  readonly isPaid: boolean;
  /** Resolves after the signal, with the number of transactions or requests that it has sent. */
  run(target: FloodTarget, signal: AbortSignal): Promise<number>;
}

const CONNECTIONS = 8;
const BATCH = 128;
const SEALED_BATCH = 16;
const DEADLINE_MS = 30_000;
const SIGNATURE_OFFSET = 5;
/** About as often as a stranger may gossip a batch. */
const GOSSIP_PAUSE_MS = 25;
/** One transfer of each nonce is executed and pays, and more of those would be the flood of valid transfers. */
const NONCE_PAUSE_MS = 1_000;

export const FLOODS: readonly Flood[] = [
  { name: "requests", isPaid: false, run: floodRequests },
  {
    name: "forged transfers",
    isPaid: false,
    run(target, signal) {
      const transactions = decoded(transfersOf(target).batch(0, BATCH));
      for (const bytes of transactions) bytes.set(randomBytes(16), SIGNATURE_OFFSET + 32);
      const batch = transactionBatchCodec.encode(transactions);
      return keepPosting(target, { count: BATCH, next: () => batch, signal });
    },
  },
  { name: "conflicting transfers by gossip", isPaid: false, run: floodGossip },
  { name: "sealed transfers", isPaid: true, run: floodSealed },
  {
    name: "valid transfers",
    isPaid: true,
    run(target, signal) {
      const source = transfersOf(target);
      return keepPosting(target, { count: BATCH, next: () => source.batch(0, BATCH), signal });
    },
  },
];

const transfersOf = ({ genesis, accounts }: FloodTarget, more: Partial<Parameters<typeof createTransferSource>[0]> = {}) =>
  createTransferSource({ chainId: chainIdOf(genesis), accounts, lanes: 1, operationsPerTransaction: 1, ...more });

function decoded(batch: Uint8Array): readonly Uint8Array[] {
  const result = transactionBatchCodec.decode(batch);
  assert(result.ok, "a source makes valid batches");
  return result.value;
}

/** Repeats `send` on every connection, and adds up what it returns. */
async function repeat(signal: AbortSignal, send: (connection: number) => Promise<number>): Promise<number> {
  let total = 0;
  const loop = async (_: unknown, connection: number): Promise<void> => {
    while (!signal.aborted) {
      const sent = await send(connection);
      total += sent;
    }
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, loop));
  return total;
}

/** A batch is sent again while a part of it can be retried, so that no sender leaves its nonce window. */
function keepPosting(
  { client, rpc }: FloodTarget,
  { count, next, signal }: { readonly count: number; readonly next: () => Uint8Array; readonly signal: AbortSignal },
): Promise<number> {
  const refused = new Map<number, Uint8Array>();
  return repeat(signal, async (connection) => {
    const batch = refused.get(connection) ?? next();
    const { status, text } = await client.post(rpc, "/v1/transactions/batch", batch, DEADLINE_MS);
    if (status !== 200 || text.includes('"canRetry":true')) refused.set(connection, batch);
    else refused.delete(connection);
    return count;
  });
}

function floodRequests({ client, rpc, accounts }: FloodTarget, signal: AbortSignal): Promise<number> {
  const paths = ["/v1/status", "/v1/blocks?from=1", `/v1/accounts/${accounts[0]?.account}`, `/v1/transactions/${"0".repeat(64)}`];
  return repeat(signal, (connection) => client.get(rpc, paths[connection % paths.length] as string, DEADLINE_MS).then(() => 1));
}

async function floodSealed(target: FloodTarget, signal: AbortSignal): Promise<number> {
  const { genesis, sealingKey, accounts, finalHeight } = target;
  const source = createSealedSource({
    chainId: chainIdOf(genesis),
    parameters: genesis.parameters,
    key: sealingKey,
    suite: await loadGeneratorSealer(),
    senders: accounts,
    lanes: 1,
    operationsPerTransaction: 1,
    aheadMax: 0,
    expiryHeight: () => Height.of(finalHeight() + SEALED_EXPIRY_HEIGHTS_MAX / 2),
    nowMs: () => performance.now(),
  });
  return keepPosting(target, { count: SEALED_BATCH, next: () => source.batch(0, SEALED_BATCH), signal });
}

/** All transfers of a batch have one sender and one nonce. Each is valid and has to be checked, but only one is executed and pays. */
async function floodGossip(target: FloodTarget, signal: AbortSignal): Promise<number> {
  const { accounts } = target;
  const sources = accounts.slice(1, 1 + BATCH).map(({ account: sink }) => transfersOf(target, { accounts: accounts.slice(0, 1), sink }));
  const network = await connectAsStranger(target);
  let sent = 0;
  let batch = { untilMs: 0, transactions: [] as readonly Uint8Array[] };
  for (; !signal.aborted; await sleep(GOSSIP_PAUSE_MS)) {
    if (network.peers.length === 0) continue;
    const atMs = performance.now();
    if (atMs >= batch.untilMs)
      batch = { untilMs: atMs + NONCE_PAUSE_MS, transactions: sources.flatMap((source) => decoded(source.batch(0, 1))) };
    // In another order they are another message, which gossip does not drop as a duplicate.
    const first = (sent / sources.length) % sources.length;
    network.publishTransactions([...batch.transactions.slice(first), ...batch.transactions.slice(0, first)]);
    sent += sources.length;
  }
  await network.stop();
  return sent;
}

function connectAsStranger({ genesis, address }: FloodTarget): Promise<Network> {
  const { epoch, validators } = genesis;
  const chainId = chainIdOf(genesis);
  const status = { epoch, view: View.ZERO, finalHeight: Height.ZERO, finalHash: genesisBlockHash(chainId), oldestHeight: Height.ZERO };
  const drop = (): void => undefined;
  return createNetwork({
    chainId,
    validators: validatorSetContext({ epoch, validators }),
    self: undefined,
    builder: undefined,
    signHandshake: undefined,
    nodeSeed: new Uint8Array(randomBytes(32)),
    verifyEd25519,
    randomBytes,
    nowMs: () => performance.now(),
    listen: [],
    announce: [],
    peers: [],
    closed: { ownNodes: [address] },
    limits: NETWORK_LIMITS,
    isLocalCluster: true,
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
      wantsGossip: () => false,
      busyShare: () => 0,
      onRequest: async () => ({ type: "status", status }),
    },
  });
}

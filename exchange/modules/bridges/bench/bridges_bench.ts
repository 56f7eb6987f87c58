/** The CPU time of the blocks that send packets, run them and settle them, on two ledgers with real certificates of four validators. Each
 *  figure is the median of its blocks, state root included. Run: node exchange/modules/bridges/bench/bridges_bench.ts */

import process from "node:process";
import { openAccount } from "../../../../client/operations.ts";
import { createBlstBackend } from "../../../../crypto/bls_blst.ts";
import { verifyEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { hashHeader, validatorSetContext } from "../../../../crypto/hashes.ts";
import type { FrozenModules } from "../../../../ledger/modules/reader.ts";
import { nativePairHasher } from "../../../../ledger/tables/pair_hasher_native.ts";
import { assert } from "../../../../types/assert.ts";
import { type BlockHeader, PLAIN_BLOCK } from "../../../../types/blocks/block_header.ts";
import { Epoch, ValidatorIndex, ZERO_HASH } from "../../../../types/ids.ts";
import { encodePayload, type Values } from "../../../../types/modules/layout.ts";
import { encodeLongOperation } from "../../../../types/modules/long_operation.ts";
import { voteSigningBytes } from "../../../../types/votes/signing.ts";
import { Signers } from "../../../../types/votes/validator_set.ts";
import { activeOf, COIN, idOf, MarginFixture, type Plan } from "../../margin/sim/fixture.ts";
import { bridges, NO_THAW } from "../api.ts";
import { collectRelayProofs, proofsBytesMaxOf } from "../crypto/relay_proofs.ts";
import { state } from "../state/index.ts";
import { evidenceCodec, type Finality } from "../wire/evidence.ts";
import { HOLD_MS_DEFAULT, RELAY_PACKETS_MAX, VALID_MS_DEFAULT } from "../wire/terms.ts";

export interface BridgeBatch {
  readonly packets: number;
  readonly sendMs: number;
  readonly relayMs: number;
  readonly settleMs: number;
  /** Of one core that executes both chains. */
  readonly packetsPerSecond: number;
}

export interface BridgesBenchReport {
  readonly certificateMs: number;
  readonly batches: readonly BridgeBatch[];
}

const BRIDGE = "venue";
const VOUCHER = 7;
const bls = createBlstBackend();
const SECRETS = [1, 2, 3, 4].map((index) => bls.deriveSecretKey(new Uint8Array(32).fill(index)));
const QUORUM = SECRETS.slice(0, 3);
const OTHER_KEYS = { blsPossession: new Uint8Array(96), ed25519PublicKey: ZERO_HASH, sealingPublicKey: new Uint8Array(32), weight: 1 };
const SET = validatorSetContext({
  epoch: Epoch.ZERO,
  validators: SECRETS.map((secret) => ({ ...OTHER_KEYS, blsPublicKey: bls.publicKeyOf(secret) })),
});

export function benchBridges(): BridgesBenchReport {
  const later = [{ state, parameters: { packetFee: 1, gasFee: 1, holdMs: HOLD_MS_DEFAULT, ...NO_THAW } }];
  const options = { later, hasher: nativePairHasher, backends: { bls, verifyEd25519 } };
  const [home, peer] = [
    new MarginFixture({ ...options, revision: 0, isAudited: false, traders: ["home"] }),
    new MarginFixture({ ...options, revision: 0, isAudited: false }),
  ];
  for (const [own, other] of [
    [home, peer],
    [peer, home],
  ] as const) {
    const checkpoint = { peerChain: other.ledger.chainId, checkpointEpoch: 0, checkpointSetHash: SET.hash, checkpointMs: other.timeMs };
    const route = { decimals: 6, homeAsset: COIN, amountMin: 1n, size: 2n ** 100n, ratePerSecond: 0n };
    own.must(["venue", op("open", checkpoint), op("route", { ...route, asset: own === home ? COIN : VOUCHER, isHome: own === home })]);
  }
  peer.must(["bob", [openAccount({ account: idOf("bob"), asset: VOUCHER })]]);
  home.must(relayOf(peer, home));
  const send = op("send", { asset: COIN, amount: 5n, to: idOf("bob"), validMs: VALID_MS_DEFAULT });
  const batch = (packets: number, rounds: number): BridgeBatch => {
    const sends = Array.from({ length: packets }, (): Plan => ["alice", send]);
    const times = Array.from({ length: rounds }, () => [
      executionMsOf(home, sends),
      executionMsOf(peer, [relayOf(home, peer)]),
      executionMsOf(home, [relayOf(peer, home)]),
    ]);
    const [sendMs = 0, relayMs = 0, settleMs = 0] = [0, 1, 2].map((step) => medianOf(times.map((round) => round[step] as number)));
    return { packets, sendMs, relayMs, settleMs, packetsPerSecond: Math.round((1_000 * packets) / (sendMs + relayMs + settleMs)) };
  };
  batch(20, 100);
  const batches = [batch(1, 101), batch(20, 41), batch(RELAY_PACKETS_MAX, 11)];
  const { sent, settled } = activeOf(home.ledger, bridges).tables.bridges?.get({ bridge: BRIDGE }) ?? {};
  const held = activeOf(home.ledger, bridges).tables.routes?.get({ bridge: BRIDGE, asset: COIN })?.held;
  assert(sent === settled && held === 5n * BigInt(sent as number), "every packet was delivered");
  return { certificateMs: certificateMs(), batches };
}

function op(name: keyof typeof bridges.operations, input: Values) {
  const layout = bridges.operations[name];
  return encodeLongOperation({
    module: bridges.id,
    operation: layout.number,
    payload: encodePayload(layout, { bridge: BRIDGE, ...input }),
  });
}

/** The next header of a chain, which names its present state. */
function finalityOf({ ledger: { chainId, height, root }, timeMs }: MarginFixture): Finality {
  const position = { epoch: 0, height: height + 1, view: height + 2, parentView: height + 1, parentHash: ZERO_HASH, timeMs: timeMs + 1 };
  const body = { proposer: 0, bodyRoot: ZERO_HASH, transactionCount: 0, bodyBytes: 0, executedHeight: height, executedRoot: root };
  const header = { ...PLAIN_BLOCK, ...position, ...body } as unknown as BlockHeader;
  const ballot = { kind: "commit", epoch: header.epoch, view: header.view, height: header.height, blockHash: hashHeader(header) } as const;
  const message = voteSigningBytes({ chainId, epoch: header.epoch, validatorSetHash: SET.hash }, ballot);
  const signature = bls.aggregate(QUORUM.map((secret) => bls.sign(secret, message))) as Uint8Array;
  const signers = Signers.of(QUORUM.map((_, index) => ValidatorIndex.of(index)));
  return { set: SET.set, headers: [header], certificate: { ballot, signers, signature } };
}

function relayOf(from: MarginFixture, to: MarginFixture): Plan {
  const shown = { chainId: from.ledger.chainId, finalities: [finalityOf(from)] };
  const { prove } = from.ledger.query("frozenState").modules as FrozenModules;
  const received = activeOf(to.ledger, bridges).tables.bridges?.get({ bridge: BRIDGE })?.received as number;
  const request = { bridge: BRIDGE, from: received, bytesMax: proofsBytesMaxOf(shown) };
  const proofs = collectRelayProofs({ prove, tables: activeOf(from.ledger, bridges).tables }, request);
  return ["carol", op("relay", { evidence: evidenceCodec.encode({ ...shown, proofs }) })];
}

function executionMsOf(fixture: MarginFixture, plans: readonly Plan[]): number {
  const block = fixture.block(plans);
  return processorMsOf(() => {
    const { receipts } = fixture.ledger.execute(block);
    assert(receipts.at(0)?.code === 0, "the benchmark's transactions succeed");
  });
}

function certificateMs(): number {
  const keys = QUORUM.map((secret) => bls.publicKeyOf(secret));
  const message = new Uint8Array(32);
  const signature = bls.aggregate(QUORUM.map((secret) => bls.sign(secret, message))) as Uint8Array;
  return medianOf(Array.from({ length: 41 }, () => processorMsOf(() => assert(bls.verifyAggregate(keys, message, signature), "it holds"))));
}

function processorMsOf(run: () => void): number {
  const before = process.cpuUsage();
  run();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

const medianOf = (values: readonly number[]): number => values.toSorted((left, right) => left - right)[values.length >> 1] as number;

if (import.meta.main) process.stdout.write(`${JSON.stringify(benchBridges(), undefined, 2)}\n`);

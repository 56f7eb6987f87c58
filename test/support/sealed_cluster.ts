/** The simulator's cluster over the ledger, where funded users send open and sealed transactions. */

import type { SealingPlan } from "../../chaos/scenario/manifest.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import { sha256 } from "../../crypto/hashes.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import { createFastEd25519 } from "../../simulator/cluster/fast_signatures.ts";
import { asciiBytes, concatBytes, toHex } from "../../types/bytes.ts";
import { FIRST_RULES_PARAMETERS, type Genesis } from "../../types/genesis.ts";
import { type AccountId, Height, type TransactionHash } from "../../types/ids.ts";
import { LATEST_RULES, type ProtocolRules } from "../../types/protocol_rules.ts";
import { buildEnvelope } from "../../types/sealing/envelope.ts";
import type { SealingBackend } from "../../types/sealing/sealing.ts";
import type { PeerKey } from "../../types/sender.ts";
import { FEE_ACCOUNT, OPERATION_KINDS, type Operation } from "../../types/transactions/transaction.ts";
import { type Cluster, type ClusterNode, type ClusterOptions, createCluster } from "./cluster.ts";

export const FEE_ASSET = 1;
const FUNDS = 1_000_000n;
const USERS = 8;
const SEALING: Partial<SealingPlan> = { keygenWindowMs: 2_000, openMs: 100, listIntervalMs: 5, poolTransactionsMax: 10_000, perSecond: 0 };

const ed25519 = createFastEd25519();
export const secretKeyOf = (user: number): Uint8Array => sha256(asciiBytes(`user ${user}`));
export const userOf = (user: number): AccountId => toHex<AccountId>(ed25519.publicKeyOf(secretKeyOf(user)));
/** Whose account it is. */
export const userAt = (account: AccountId): number => Array.from({ length: USERS }, (_, user) => userOf(user)).indexOf(account);
export const signerOf =
  (user: number) =>
  (message: Uint8Array): Uint8Array =>
    ed25519.sign(secretKeyOf(user), message);

export interface SealedCluster extends Cluster {
  /** Runs until the sealing key is live everywhere. */
  generateKey(): void;
  /** Seals a transfer of 1 from `user` to the next one, with the sender's next nonce, and gives it to `node`. */
  submitSealed(node: number, user: number, change?: SealChange): TransactionHash;
  /** The same without giving it to anybody. */
  seal(user: number, change?: SealChange): Uint8Array;
  /** Gives it to one node as a peer would, so that it is not passed on. */
  hand(node: number, bytes: Uint8Array): TransactionHash;
  balanceOf(node: ClusterNode, user: number): bigint;
}

interface SealChange {
  readonly expiresAfter?: number;
  readonly fee?: number;
  readonly gasLimit?: number;
  readonly message?: Uint8Array;
  /** One transfer of 1 when left out. */
  readonly operations?: readonly Operation[];
  /** Of the sender; the next one when left out. */
  readonly nonce?: number;
  /** Sealed so that no seed opens it. */
  readonly isHopeless?: boolean;
}

export interface SealedClusterOptions extends Omit<ClusterOptions, "ledger"> {
  readonly sealing?: Partial<SealingPlan>;
  /** What the chain begins with; left out: the latest. */
  readonly rules?: ProtocolRules;
}

export function createSealedCluster({ sealing, rules = LATEST_RULES, ...options }: SealedClusterOptions): SealedCluster {
  const genesis = (given: Genesis): Genesis => ({
    ...given,
    parameters: { ...given.parameters, builderBondMin: 1_000n, ...FIRST_RULES_PARAMETERS, rules },
    assets: [{ asset: FEE_ASSET, decimals: 0, issuer: FEE_ACCOUNT }],
    balances: Array.from({ length: USERS }, (_, user) => ({ account: userOf(user), asset: FEE_ASSET, amount: FUNDS })),
  });
  const cluster = createCluster({ ...options, ledger: { sealing: { ...SEALING, ...sealing }, genesis } });
  const { fixture } = cluster;
  // The doubles of signatures know the keys that they were shown.
  for (let user = 0; user < USERS; user++) fixture.ed25519.publicKeyOf(secretKeyOf(user));
  const nonces = new Map<number, number>();
  let drawn = 0;

  function seal(user: number, change: SealChange = {}): Uint8Array {
    const node = cluster.nodes.find((each) => each.isUp && each.replica.sealingKey !== undefined);
    const live = node?.replica.sealingKey;
    if (node === undefined || live === undefined) throw new Error("there is no sealing key");
    const nonce = change.nonce ?? nonces.get(user) ?? 0;
    if (change.nonce === undefined) nonces.set(user, nonce + 1);
    return buildEnvelope({
      fields: {
        chainId: fixture.chainId,
        keyId: live.key.keyId,
        sender: userOf(user),
        nonce,
        gasLimit: change.gasLimit ?? 4,
        fee: change.fee ?? 10,
        expiryHeight: Height.plus(node.replica.status.executedHeight, change.expiresAfter ?? 1_000),
      },
      content: change.message ?? { operations: change.operations ?? [operationOf({ account: userOf((user + 1) % USERS) })] },
      suite: change.isHopeless === true ? hopeless(fixture) : fixture.suite,
      publicKey: live.key.publicKey,
      randomness: concatBytes([sha256(asciiBytes(`random ${drawn++}`)), sha256(asciiBytes(`random ${drawn++}`))]),
      sign: signerOf(user),
      sha256,
    });
  }

  return Object.assign(cluster, {
    generateKey() {
      const isLive = (): boolean => cluster.nodes.every((node) => !node.isUp || node.replica.sealingKey !== undefined);
      if (!cluster.run({ forMs: 30_000, until: isLive })) throw new Error("no sealing key within 30 s");
    },
    seal,
    submitSealed: (node: number, user: number, change: SealChange = {}): TransactionHash => cluster.submit(node, seal(user, change)),
    hand(index: number, bytes: Uint8Array): TransactionHash {
      const node = cluster.nodes[index] as ClusterNode;
      const parsed = node.replica.parse(bytes);
      if (!parsed.ok) throw new Error("bytes do not parse");
      const sender = { type: "relay", peer: "client" as PeerKey } as const;
      cluster.inject(node, { type: "transactions", source: { type: "peer", sender }, transactions: [parsed.transaction] });
      return parsed.transaction.hash;
    },
    balanceOf({ application }: ClusterNode, user: number): bigint {
      if (application.name !== "ledger") throw new Error("not a ledger");
      return (application as Ledger).query("feeBalance", userOf(user));
    },
  });
}

/** A transfer of 1 to user 7 unless `fields` say otherwise. */
export const operationOf = (fields: Partial<Operation>): Operation => ({
  kind: OPERATION_KINDS.transfer,
  flags: 0,
  index: 0,
  asset: FEE_ASSET,
  account: userOf(7),
  amount: 1n,
  reference: 0,
  ...fields,
});

const hopeless = ({ suite, liar }: Fixture): Pick<SealingBackend, "suite" | "seal"> => ({
  suite: suite.suite,
  seal: (given) => liar({ ...given, lie: "hidden" }),
});

/** A sealed cluster with a builder, played by the test: user BUILDER is registered, and a test bids for it with whatever it likes. */

import { composeBid } from "../../chaos/byzantine/compose_bid.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import { groupHashOf } from "../../crypto/group.ts";
import type { ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { BidContent, BundleContent, OfferedBid } from "../../types/blocks/bid.ts";
import type { BuildingMaterial, Opportunity } from "../../types/blocks/building.ts";
import { fromHex } from "../../types/bytes.ts";
import { type AccountId, Height, View } from "../../types/ids.ts";
import type { PeerKey } from "../../types/sender.ts";
import {
  buildTransaction,
  OPERATION_KINDS,
  type Operation,
  signedTransactionCodec,
  type TransactionPayload,
  transactionPayloadCodec,
} from "../../types/transactions/transaction.ts";
import type { Cluster, ClusterNode } from "./cluster.ts";
import {
  createSealedCluster,
  operationOf,
  type SealedCluster,
  type SealedClusterOptions,
  secretKeyOf,
  signerOf,
  userAt,
  userOf,
} from "./sealed_cluster.ts";

/** The user that is the builder; its own account takes the fees. */
export const BUILDER = 0;
export const BOND = 10_000n;

export interface BidGiven {
  readonly opportunity: Opportunity;
  readonly material: BuildingMaterial;
  readonly value: bigint;
  readonly groups?: BundleContent["groups"];
  /** The bundle seals what is no encoding of groups. */
  readonly isRubbish?: boolean;
  /** Leaves the groups' transactions as they are given; else each is signed again for its group, as searchers' clients do. */
  readonly isPlain?: boolean;
  readonly tail?: readonly ParsedTransaction[];
  readonly change?: Partial<BidContent>;
  readonly signer?: number;
}

export interface BuiltCluster extends SealedCluster {
  /** Registers user BUILDER with BOND and waits until every node knows. */
  registerBuilder(): void;
  /** A signed open transaction with the sender's next nonce unless one is given. */
  transfer(user: number, change?: TransferChange): Uint8Array;
  /** An open transaction of the user, signed by it unless `signer` says otherwise. */
  sign(user: number, terms: Terms): Uint8Array;
  /** The next opportunity as `node` sees it, on its final head. */
  opportunityAt(node: ClusterNode): { readonly opportunity: Opportunity; readonly material: BuildingMaterial };
  /** A right bid with all that waits in its unencrypted part, then as `change` says, signed. */
  bid(given: BidGiven): OfferedBid;
  /** Hands it to a node as the network does. */
  push(node: ClusterNode, offered: OfferedBid): void;
  bondAt(node: ClusterNode): bigint;
}

interface TransferChange {
  readonly to?: number;
  readonly amount?: bigint;
  readonly nonce?: number;
}

type Terms = Pick<TransactionPayload, "nonce" | "operations"> &
  Partial<Pick<TransactionPayload, "expiryHeight" | "feeMax">> & { readonly signer?: number };

export function createBuiltCluster(options: SealedClusterOptions): BuiltCluster {
  const cluster = createSealedCluster(options);
  const { fixture } = cluster;
  const stream = createStream(options.seed, "bids of the test");
  const nonces = new Map<number, number>();
  let sequence = 0;

  function open(user: number, operation: Operation, given?: number): Uint8Array {
    const nonce = given ?? nonces.get(user) ?? 100;
    if (given === undefined) nonces.set(user, nonce + 1);
    return sign(user, { nonce, operations: [operation] });
  }

  function sign(user: number, { signer = user, ...terms }: Terms): Uint8Array {
    const given = { chainId: fixture.chainId, sender: userOf(user), expiryHeight: Height.of(10_000), feeMax: 100n, ...terms };
    return buildTransaction({ payload: given, sign: signerOf(signer) });
  }

  return Object.assign(cluster, {
    registerBuilder(): void {
      cluster.submit(0, open(BUILDER, registrationOf(userOf(BUILDER))));
      const isKnown = ({ application }: ClusterNode): boolean => application.query("bidder", userOf(BUILDER)) !== undefined;
      assert(cluster.run({ forMs: 10_000, until: () => cluster.nodes.every(isKnown) }), "the builder is registered within 10 s");
    },
    transfer: (user: number, change: TransferChange = {}): Uint8Array =>
      open(user, operationOf({ account: userOf(change.to ?? 7), amount: change.amount ?? 1n }), change.nonce),
    sign,
    opportunityAt({ replica }: ClusterNode) {
      const { view, leader, executedHeight, executedHash } = replica.status;
      const opportunity = { height: Height.next(executedHeight), parentHash: executedHash, view, leader };
      const material = replica.materialFor(userOf(BUILDER), opportunity);
      assert(material !== undefined, "the final head is held");
      return { opportunity, material };
    },
    bid({ opportunity, material, value, groups, isRubbish, isPlain, tail, change, signer }: BidGiven): OfferedBid {
      const { key } = material;
      const hasBundle = groups !== undefined || isRubbish === true;
      const sealed = (groups ?? []).map((group) => (isPlain === true ? group : signTogether(group)));
      const draft = {
        opportunity,
        account: userOf(BUILDER),
        sequence: ++sequence,
        value,
        share: { amount: 0n, gain: 0n },
        tail: tail ?? material.transactions,
        bundle: hasBundle && key !== undefined ? { key, groups: sealed } : undefined,
        sealingLie: isRubbish === true ? ("message" as const) : undefined,
        change: (content: BidContent): BidContent => ({ ...content, expiryView: View.plus(opportunity.view, 8), ...change }),
      };
      return composeBid({ fixture, secretKey: secretKeyOf(signer ?? BUILDER), stream }, draft).offered;
    },
    push(node: ClusterNode, offered: OfferedBid): void {
      cluster.inject(node, { type: "bid", from: { type: "relay", peer: "builder" as PeerKey }, offered });
    },
    bondAt: ({ application }: ClusterNode): bigint => application.query("bidder", userOf(BUILDER))?.bond ?? 0n,
  } satisfies Omit<BuiltCluster, keyof SealedCluster | keyof Cluster>);
}

export const registrationOf = (account: AccountId): Operation =>
  operationOf({ kind: OPERATION_KINDS.builderRegister, asset: 0, account, amount: BOND });

/** What is no transaction of a user, or is not signed by one, stays as it is. */
export function signTogether(group: readonly Uint8Array[]): readonly Uint8Array[] {
  const payloads = group.map((bytes) => {
    const decoded = signedTransactionCodec.decode(bytes);
    return decoded.ok ? decoded.value.payload : undefined;
  });
  if (!payloads.every((payload) => payload !== undefined)) return group;
  const named = fromHex(groupHashOf(payloads.map((payload) => transactionPayloadCodec.encode(payload))));
  return payloads.map((payload) => buildTransaction({ payload, group: named, sign: signerOf(userAt(payload.sender)) }));
}

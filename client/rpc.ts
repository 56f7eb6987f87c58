/** The RPC of one node, a validator's or a builder's. Every call resolves to its value or to a failure, and no request is sent twice (CL5). */

import "./codecs.ts";

import type { AccountId, BundleId, Epoch, Height, TransactionHash } from "../types/ids.ts";
import { boundariesRoute } from "../types/members/routes.ts";
import { transactionBatchCodec } from "../types/message.ts";
import { builderRoute, bundleRoute, submitBundleRoute } from "../types/rpc/bundles.ts";
import { accountRoute, blockRoute, certificateRoute, genesisRoute } from "../types/rpc/chain.ts";
import { sealingRoute } from "../types/rpc/sealing.ts";
import { statusRoute } from "../types/rpc/status.ts";
import { detailsRoute, historyRoute, submitBatchRoute, submitRoute, transactionRoute } from "../types/rpc/transactions.ts";
import { select } from "../types/schema/index.ts";
import {
  type AccountStatus,
  acceptedOf,
  accountStatusOf,
  type CertifiedBlock,
  certifiedBlockOf,
  type NodeStatus,
  nodeStatusOf,
  outcomesOf,
  type SealingAnswer,
  type SubmitOutcome,
  sealingOf,
  type TransactionStatus,
  transactionStatusOf,
  transactionsOf,
} from "./answers.ts";
import { acceptedBundleOf, type BuilderAnswer, type BundleStatus, builderOf, bundleStatusOf } from "./bundle_answers.ts";
import { encodeBundleRequest, type PreparedBundle } from "./bundles.ts";
import { noteRules } from "./chain_rules.ts";
import { type GenesisAnswer, genesisAnswerOf } from "./genesis.ts";
import { type HistoryPage, historyPageOf } from "./history.ts";
import type { Answer, RequestBody } from "./http.ts";
import { createMarketRpc, type MarketRpc } from "./market_rpc.ts";
import { handOutNonces } from "./nonces.ts";
import { callPath, createRouteCaller, type RpcOptions } from "./route_caller.ts";

export type { RpcOptions };

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
}

export interface Rpc extends MarketRpc {
  /** Open or sealed, encoded. A node that refuses it answers with a failure of type "refused" and the refusal's code. */
  submit(bytes: Uint8Array, options?: CallOptions): Promise<Answer<TransactionHash>>;
  /** At least one; one outcome for each, in order. The encodings together stay below 1 MiB. */
  submitMany(transactions: readonly Uint8Array[], options?: CallOptions): Promise<Answer<readonly SubmitOutcome[]>>;
  /** With `waitMs` the node answers when the status is final, or after that time. */
  transaction(hash: TransactionHash, options?: CallOptions & { readonly waitMs?: number | undefined }): Promise<Answer<TransactionStatus>>;
  sealing(options?: CallOptions): Promise<Answer<SealingAnswer>>;
  /** Each answer hands out the next nonce, so that payments of one account side by side do not take the same one. `nonces`: how many, for whoever
   *  signs more than one transaction; left out: 1. */
  account(
    query: { readonly account: AccountId; readonly asset: number },
    options?: CallOptions & { readonly nonces?: number | undefined },
  ): Promise<Answer<AccountStatus>>;
  /** What an account sent, and what names it, the newest first. `before`: the `next` of the page before. `count`: 1 to 100; left out: 50. Refused with the
   *  code "notFound" by a node that keeps no history. */
  history(
    query: { readonly account: AccountId; readonly before?: string | undefined; readonly count?: number | undefined },
    options?: CallOptions,
  ): Promise<Answer<HistoryPage>>;
  status(options?: CallOptions): Promise<Answer<NodeStatus>>;
  /** Compare its chain id with the one that you know: it is the hash of everything in it. */
  genesis(options?: CallOptions): Promise<Answer<GenesisAnswer>>;
  /** Of a final block: its encoded header, and the commit certificate over it; nothing of it is to be believed unchecked. `createLightClient` checks it. */
  certificate(height: Height, options?: CallOptions): Promise<Answer<CertifiedBlock>>;
  /** How epochs ended, from this one on, each as the encoding of its proof. `createLightClient` checks them. */
  boundaries(from: Epoch, options?: CallOptions): Promise<Answer<readonly Uint8Array[]>>;
  /** In the order of the block, without those of a builder's bundle. */
  blockTransactions(height: Height, options?: CallOptions): Promise<Answer<readonly TransactionHash[]>>;
  /** Of a final transaction, as it was submitted: it hashes to its name. Empty where the node does not show it, as of a bundle. */
  transactionBytes(hash: TransactionHash, options?: CallOptions): Promise<Answer<Uint8Array>>;
  /** Only a builder's node takes bundles, here and below; others refuse with the code "notFound". The answer is the bundle's own id. */
  submitBundle(bundle: PreparedBundle, options?: CallOptions): Promise<Answer<BundleId>>;
  /** Refused with the code "notFound" where the builder has never seen the bundle, or has forgotten it. */
  bundle(id: BundleId, options?: CallOptions): Promise<Answer<BundleStatus>>;
  builder(options?: CallOptions): Promise<Answer<BuilderAnswer>>;
}

export function createRpc(options: RpcOptions): Rpc {
  const node = { baseUrl: options.baseUrl, deadlineMs: options.deadlineMs, fetch: options.fetch };
  const call = createRouteCaller(node);
  return {
    ...createMarketRpc((path, read, { signal } = {}) => callPath(node, `/v1${path}`, { read, signal })),
    submit: (bytes, { signal } = {}) => call(submitRoute, {}, { body: octets(bytes), read: acceptedOf, signal }),
    submitMany: (transactions, { signal } = {}) => {
      const read = (json: unknown) => {
        const outcomes = outcomesOf(json);
        return outcomes?.length === transactions.length ? outcomes : undefined;
      };
      return call(submitBatchRoute, {}, { body: octets(transactionBatchCodec.encode(transactions)), read, signal });
    },
    transaction: (hash, { waitMs = 0, signal } = {}) =>
      call(transactionRoute, { hash, waitMs: waitMs > 0 ? Math.floor(waitMs) : undefined }, { read: transactionStatusOf, waitMs, signal }),
    sealing: ({ signal } = {}) => call(sealingRoute, {}, { read: sealingOf, signal }),
    account: ({ account, asset }, { signal, nonces = 1 } = {}) => {
      const read = (json: unknown): AccountStatus | undefined => {
        const status = accountStatusOf(json);
        if (status?.nonces === undefined) return status;
        return { ...status, nonces: handOutNonces(status.account, status.nonces, nonces) };
      };
      // A program without types may forget the asset. It must get an error, not the balance in asset 0.
      return call(accountRoute, { id: account, asset: asset ?? Number.NaN }, { read, signal });
    },
    history: ({ account, before, count }, { signal } = {}) =>
      call(historyRoute, { id: account, before, count }, { read: historyPageOf, signal }),
    status: ({ signal } = {}) => call(statusRoute, {}, { read: nodeStatusOf, signal }),
    genesis: ({ signal } = {}) => call(genesisRoute, {}, { read: readGenesis, signal }),
    certificate: (height, { signal } = {}) => call(certificateRoute, { height }, { read: certifiedBlockOf, signal }),
    boundaries: (from, { signal } = {}) => call(boundariesRoute, { from }, { read: (json) => boundaries.read(json)?.boundaries, signal }),
    blockTransactions: (height, { signal } = {}) => call(blockRoute, { heightOrHash: String(height) }, { read: transactionsOf, signal }),
    transactionBytes: (hash, { signal } = {}) =>
      call(detailsRoute, { hash }, { read: (json) => encoded.read(json)?.encoded ?? new Uint8Array(0), signal }),
    submitBundle: (bundle, { signal } = {}) => {
      const body = { contentType: "application/json", bytes: encodeBundleRequest(bundle) } as const;
      const read = (json: unknown) => (acceptedBundleOf(json) === bundle.id ? bundle.id : undefined);
      return call(submitBundleRoute, {}, { body, read, signal });
    },
    bundle: (id, { signal } = {}) => call(bundleRoute, { id }, { read: (json) => bundleStatusOf(json, id), signal }),
    builder: ({ signal } = {}) => call(builderRoute, {}, { read: builderOf, signal }),
  };
}

const boundaries = select(boundariesRoute.response, ["boundaries"]);
const encoded = select(detailsRoute.response, ["encoded"]);

/** Remembers the chain's first protocol rules for the functions that sign transactions. */
function readGenesis(json: unknown): GenesisAnswer | undefined {
  const answer = genesisAnswerOf(json);
  if (answer !== undefined) noteRules(answer.chainId, answer.genesis.parameters.rules);
  return answer;
}

const octets = (bytes: Uint8Array): RequestBody => ({ contentType: "application/octet-stream", bytes });

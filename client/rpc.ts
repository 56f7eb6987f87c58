/** The RPC of one node, a validator's or a builder's. Every call resolves to its value or to a failure, and none is retried (CL5). */

import "./codecs.ts";
import { type ForecastResponse, type ForecastSeries, forecastRoute } from "../types/fees/forecast.ts";
import { type FeeQuote, feesRoute } from "../types/fees/routes.ts";
import type { AccountId, BundleId, Epoch, Height, TransactionHash } from "../types/ids.ts";
import { boundariesRoute } from "../types/members/routes.ts";
import { transactionBatchCodec } from "../types/message.ts";
import { barrierRoute } from "../types/rpc/barrier.ts";
import { beatenRoute } from "../types/rpc/beaten.ts";
import { builderRoute, bundleRoute, submitBundleRoute } from "../types/rpc/bundles.ts";
import { accountRoute, blockRoute, certificateRoute, genesisRoute } from "../types/rpc/chain.ts";
import type { Progress } from "../types/rpc/progress.ts";
import { resultProofRoute } from "../types/rpc/receipt_proof.ts";
import type { ArgumentsOf, ResponseOf } from "../types/rpc/route.ts";
import { sealingRoute } from "../types/rpc/sealing.ts";
import { statusRoute } from "../types/rpc/status.ts";
import { detailsRoute, historyRoute, submitBatchRoute, submitRoute, transactionRoute } from "../types/rpc/transactions.ts";
import { select } from "../types/schema/index.ts";
import {
  type AccountStatus,
  acceptedOf,
  accountStatusOf,
  type CertifiedAccount,
  type CertifiedBlock,
  certifiedBlockOf,
  certifiedOf,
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
import { encodeBundleRequest } from "./bundle_request.ts";
import type { PreparedBundle } from "./bundles.ts";
import { noteRules } from "./chain_rules.ts";
import { type GenesisAnswer, genesisAnswerOf } from "./genesis.ts";
import { type HistoryPage, historyPageOf } from "./history.ts";
import type { Answer, RequestBody } from "./http.ts";
import { objectOf } from "./json.ts";
import { type LinkOffer, linkOffers } from "./links/offer.ts";
import { handOutNonces } from "./nonces.ts";
import { type CallRoute, createRouteCaller, type RpcOptions } from "./route_caller.ts";
import { gatherSubmissions } from "./submissions.ts";

export type { RpcOptions };

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
}

/** CL28: what a transaction has placed, and whose status a node sends along with the proof of the result. */
export interface WantedOrder {
  /** Makes the request for the proof, and takes the status from its response. */
  fetchProof(call: CallRoute, query: ArgumentsOf<typeof resultProofRoute>, options: CallOptions): Promise<Answer<CertifiedAccount>>;
  /** Drops the status, because the proof that it came with was not accepted. */
  discard(): void;
}

export interface Rpc {
  /** Submits an encoded transaction, open or sealed. A rejection is a failure of type "refused" with the node's code. The
   *  submissions of one turn of the event loop share a request. */
  submit(bytes: Uint8Array, options?: CallOptions): Promise<Answer<TransactionHash>>;
  /** Submits at least one transaction and returns their outcomes in order. Together the encodings must stay below 1 MiB. */
  submitMany(transactions: readonly Uint8Array[], options?: CallOptions): Promise<Answer<readonly SubmitOutcome[]>>;
  /** With `waitMs` the node answers when the status is final, or after that time. */
  transaction(hash: TransactionHash, options?: CallOptions & { readonly waitMs?: number | undefined }): Promise<Answer<TransactionStatus>>;
  sealing(options?: CallOptions): Promise<Answer<SealingAnswer>>;
  /** Each call reserves the next nonce, so that concurrent payments of one account use different ones. `nonces` is how many to reserve, 1
   *  by default. With `mayBeStale` the node makes no effort for a recent proof. */
  account(
    query: { readonly account: AccountId; readonly asset: number },
    options?: CallOptions & { readonly nonces?: number | undefined; readonly mayBeStale?: boolean | undefined },
  ): Promise<Answer<AccountStatus>>;
  /** The transactions that an account sent or that name it, the newest first. `before` is the previous page's `next`. `count` is 1 to
   *  100, 50 by default. A node without history fails with the code "notFound". */
  history(
    query: { readonly account: AccountId; readonly before?: string | undefined; readonly count?: number | undefined },
    options?: CallOptions,
  ): Promise<Answer<HistoryPage>>;
  /** The proof for `verifyReceipt`. Fails with "busy" until the validators have certified a state that has the result, after waiting for
   *  up to `waitMs`, which must be below the request's deadline. */
  receiptProof(
    hash: TransactionHash,
    options?: CallOptions & { readonly waitMs?: number | undefined; readonly order?: WantedOrder | undefined },
  ): Promise<Answer<CertifiedAccount>>;
  /** The prices of the next block and the advised offer, unverified. `costAt` turns them into a fee. */
  fees(options?: CallOptions): Promise<Answer<FeeQuote>>;
  /** The node's forecast of load, unverified. `series` defaults to "transaction". */
  forecast(options?: CallOptions & { readonly series?: ForecastSeries | undefined }): Promise<Answer<ForecastResponse>>;
  /** Any declared route, such as one of a module. The response is checked against the route's schema, and is unverified. */
  readonly call: CallRoute;
  status(options?: CallOptions): Promise<Answer<NodeStatus>>;
  /** Compare the chain id, which is the hash of the genesis, with the one that you trust. */
  genesis(options?: CallOptions): Promise<Answer<GenesisAnswer>>;
  /** The encoded header and the commit or fast certificate of a final block, unverified. `createLightClient` verifies them. */
  certificate(height: Height, options?: CallOptions): Promise<Answer<CertifiedBlock>>;
  /** The encoded proofs of the ends of epochs, from this epoch on. `createLightClient` verifies them. */
  boundaries(from: Epoch, options?: CallOptions): Promise<Answer<readonly Uint8Array[]>>;
  /** CL75: a height that includes every block that was final at the call, if this validator is honest. */
  barrier(options?: CallOptions): Promise<Answer<ResponseOf<typeof barrierRoute>>>;
  /** A validator's proof that the block of its fast vote in this view was beaten, unverified. Fails with "notFound" if it has none. */
  beatenProof(query: ArgumentsOf<typeof beatenRoute>, options?: CallOptions): Promise<Answer<ResponseOf<typeof beatenRoute>>>;
  /** A block's transaction hashes in order, without those of a builder's bundle. */
  blockTransactions(height: Height, options?: CallOptions): Promise<Answer<readonly TransactionHash[]>>;
  /** The bytes of a final transaction as it was submitted. Empty if the node does not serve them, as for a bundle's transactions. */
  transactionBytes(hash: TransactionHash, options?: CallOptions): Promise<Answer<Uint8Array>>;
  /** Returns the bundle's id. Only a builder's node serves this and the following methods; others fail with the code "notFound". */
  submitBundle(bundle: PreparedBundle, options?: CallOptions): Promise<Answer<BundleId>>;
  /** Fails with the code "notFound" if the builder has never seen the bundle, or has forgotten it. */
  bundle(id: BundleId, options?: CallOptions): Promise<Answer<BundleStatus>>;
  builder(options?: CallOptions): Promise<Answer<BuilderAnswer>>;
}

/** Creates a typed client for one node's routes. It neither retries nor verifies. */
export function createRpc(options: RpcOptions): Rpc {
  const { baseUrl, deadlineMs, fetch, orderLinks, onProgress } = options;
  const node = { baseUrl, deadlineMs, fetch, orderLinks, onProgress };
  const call = createRouteCaller(node);
  const one: Rpc["submit"] = (bytes, { signal } = {}) => call(submitRoute, {}, { body: octets(bytes), read: acceptedOf, signal });
  const many: Rpc["submitMany"] = (transactions, { signal } = {}) => {
    const read = (json: unknown) => {
      const outcomes = outcomesOf(json);
      return outcomes?.length === transactions.length ? outcomes : undefined;
    };
    return call(submitBatchRoute, {}, { body: octets(transactionBatchCodec.encode(transactions)), read, signal });
  };
  const readStatus = (json: unknown): NodeStatus | undefined => {
    const status = nodeStatusOf(json);
    offer.chainId = objectOf(json)?.hasOrderLinks === true ? status?.chainId : undefined;
    return status;
  };
  const rpc: Rpc = {
    submit: gatherSubmissions({ one, many }),
    submitMany: many,
    transaction: (hash, { waitMs = 0, signal } = {}) =>
      call(
        transactionRoute,
        { hash, waitMs: waitMs > 0 ? Math.floor(waitMs) : undefined },
        { read: transactionStatusOf, withProgress, waitMs, signal },
      ),
    sealing: ({ signal } = {}) => call(sealingRoute, {}, { read: sealingOf, signal }),
    account: ({ account, asset }, { signal, nonces = 1, mayBeStale } = {}) => {
      const read = (json: unknown): AccountStatus | undefined => {
        const status = accountStatusOf(json);
        if (status?.nonces === undefined) return status;
        return { ...status, nonces: handOutNonces(status.account, status.nonces, nonces) };
      };
      // A program without types may forget the asset. It must get an error, not the balance in asset 0.
      return call(accountRoute, { id: account, asset: asset ?? Number.NaN, stale: mayBeStale ? 1 : undefined, fast: 1 }, { read, signal });
    },
    history: ({ account, before, count }, { signal } = {}) =>
      call(historyRoute, { id: account, before, count }, { read: historyPageOf, signal }),
    receiptProof(hash, { waitMs, order, signal } = {}) {
      const query = { hash, waitMs, fast: 1 } as const;
      return order?.fetchProof(call, query, { signal }) ?? call(resultProofRoute, query, { read: certifiedOf, signal });
    },
    fees: ({ signal } = {}) => call(feesRoute, {}, { signal }),
    forecast: ({ series, signal } = {}) => call(forecastRoute, { series }, { signal }),
    call,
    status: ({ signal } = {}) => call(statusRoute, {}, { read: readStatus, signal }),
    genesis: ({ signal } = {}) => call(genesisRoute, {}, { read: readGenesis, signal }),
    certificate: (height, { signal } = {}) => call(certificateRoute, { height, fast: 1 }, { read: certifiedBlockOf, signal }),
    boundaries: (from, { signal } = {}) => call(boundariesRoute, { from }, { read: (json) => boundaries.read(json)?.boundaries, signal }),
    barrier: ({ signal } = {}) => call(barrierRoute, {}, { signal }),
    beatenProof: (query, { signal } = {}) => call(beatenRoute, query, { signal }),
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
  const offer: LinkOffer = { connection: node, transaction: rpc.transaction };
  linkOffers.set(rpc.submit, offer);
  return rpc;
}

/** CL17: that a node does not know a transaction holds only up to its height. */
const withProgress = (status: TransactionStatus, { height }: Progress): TransactionStatus =>
  status.type === "unknown" ? { ...status, executedHeight: height } : status;

const boundaries = select(boundariesRoute.response, ["boundaries"]);
const encoded = select(detailsRoute.response, ["encoded"]);

/** Remembers the chain's first protocol rules for the functions that sign transactions. */
function readGenesis(json: unknown): GenesisAnswer | undefined {
  const answer = genesisAnswerOf(json);
  if (answer !== undefined) noteRules(answer.chainId, answer.genesis.parameters.rules);
  return answer;
}

const octets = (bytes: Uint8Array): RequestBody => ({ contentType: "application/octet-stream", bytes });

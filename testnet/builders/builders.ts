/** Starts a run's builders after the first final block, registers them, and sends them private bundles as a searcher would. Uses only
 *  the public RPC. */

import { encodeBundleRequest } from "../../client/bundle_request.ts";
import { prepareBundle } from "../../client/bundles.ts";
import type { Account } from "../../client/keys.ts";
import { type PreparedTransaction, signOpen } from "../../client/open.ts";
import { builderRegister, transfer } from "../../client/operations.ts";
import { CommandFailure } from "../../command/failure.ts";
import { createEd25519Signer } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import { type AccountId, type ChainId, Height } from "../../types/ids.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { offerOf } from "../load/offers.ts";
import type { FundedAccount } from "../load/transactions.ts";
import type { RpcClient } from "../monitor/rpc_client.ts";
import { type BuilderShape, fetchBuilder, fetchSetSize, fetchStatus } from "../monitor/rpc_shapes.ts";
import type { NetworkFiles } from "../network/network_files.ts";
import { BUILDER_BOND, FEE_ASSET } from "../network/parameters.ts";
import type { Cluster, ServingBuilder } from "../processes/cluster.ts";

export interface BuildersContext {
  readonly files: NetworkFiles;
  readonly cluster: Cluster;
  readonly client: RpcClient;
  readonly finalHeight: () => number;
  readonly nowMs: () => number;
  readonly pause: (ms: number) => Promise<void>;
}

export interface BundleCounters {
  readonly submitted: number;
  /** Bundles that were refused or not answered. */
  readonly refused: number;
  /** The number of refusals by code. */
  readonly refusals: ReadonlyMap<string, number>;
}

export interface BundleWorkload {
  start(): void;
  stop(): void;
  readonly counters: BundleCounters;
}

const READY_DEADLINE_MS = 30_000;
const READY_INTERVAL_MS = 50;
const REQUEST_DEADLINE_MS = 5_000;
const REGISTRATION_OFFER_MIN = 100;
const BUNDLE_OFFER_MIN = 10;
/** The tip that a searcher transfers to the builder, on top of the bundle's fees. */
const TIP = 20n;
/** A bundle expires after this many heights. */
const BUNDLE_HEIGHTS = 100;
/** Bundles of one searcher follow each other within its nonce window, whatever became of those before. */
const TICK_MS = 20;

/** Starts the builders, registers those that are not registered, and waits until each is connected to all validators and has caught up.
 *  Throws CommandFailure "liveness". */
export async function startBuilders(
  context: BuildersContext,
): Promise<{ readonly builders: readonly ServingBuilder[]; readonly registrations: number }> {
  const { cluster, files, nowMs, pause } = context;
  const builders = await cluster.startBuilders();
  const known = await Promise.all(builders.map(({ rpc }) => shapeOf(context, rpc)));
  const strangers = builders.flatMap(({ builder }, index) => (known[index]?.isRegistered === true ? [] : (files.builders[builder] ?? [])));
  await Promise.all(strangers.map((builder) => register(context, builder)));
  const untilMs = nowMs() + READY_DEADLINE_MS;
  for (;;) {
    const shapes = await Promise.all(builders.map(({ rpc }) => shapeOf(context, rpc)));
    const setSize = await setSizeOf(context);
    const isReady = (shape: BuilderShape | undefined): boolean => shape?.isRegistered === true && shape.links >= setSize;
    if (shapes.every(isReady)) break;
    if (nowMs() > untilMs) {
      const lines = shapes.map(
        (shape, index) =>
          `builder ${index}: ${shape === undefined ? "no answer" : `registered ${shape.isRegistered}, ${shape.links} links`}`,
      );
      throw new CommandFailure("liveness", [`builders are not ready within ${READY_DEADLINE_MS / 1_000} s`, ...lines].join("\n  "));
    }
    await pause(READY_INTERVAL_MS);
  }
  await Promise.all(builders.map((builder) => waitForHeight(context, builder, context.finalHeight())));
  return { builders, registrations: strangers.length };
}

/** In a resumed network a builder is registered and linked at once, but cannot bid until it has the blocks that it missed. */
async function waitForHeight({ client, nowMs, pause }: BuildersContext, { builder, rpc }: ServingBuilder, height: number): Promise<void> {
  const untilMs = nowMs() + READY_DEADLINE_MS;
  for (;;) {
    const status = await fetchStatus(client, rpc, REQUEST_DEADLINE_MS).catch(() => undefined);
    if (status !== undefined && status.finalHeight >= height) return;
    if (nowMs() > untilMs)
      throw new CommandFailure("liveness", `builder ${builder} has not reached height ${height} within ${READY_DEADLINE_MS / 1_000} s`);
    await pause(READY_INTERVAL_MS);
  }
}

/** Sums the bids of all builders that respond. */
export async function countBids(context: Pick<BuildersContext, "cluster" | "client">): Promise<number> {
  const shapes = await Promise.all(context.cluster.builders().map(({ rpc }) => shapeOf(context, rpc)));
  return shapes.reduce((total, shape) => total + (shape?.bids ?? 0), 0);
}

/** The size of the current validator set. In a resumed network, some nodes may have left it. */
async function setSizeOf({ cluster, client }: BuildersContext): Promise<number> {
  const [first] = cluster.serving();
  return first === undefined ? cluster.size : fetchSetSize(client, first.rpc, REQUEST_DEADLINE_MS).catch(() => cluster.size);
}

async function shapeOf({ client }: Pick<BuildersContext, "client">, rpc: string): Promise<BuilderShape | undefined> {
  try {
    return await fetchBuilder(client, rpc, REQUEST_DEADLINE_MS);
  } catch {
    // The node is starting or has exited. The caller has a deadline.
    return undefined;
  }
}

/** Signs natively, which is several times faster than the client's JavaScript. */
const signerOf = ({ account: id, seed }: FundedAccount): Account => ({ id, sign: createEd25519Signer(seed) });

function signed(
  { chainId, finalHeight }: { readonly chainId: ChainId; readonly finalHeight: () => number },
  given: { readonly account: Account; readonly nonce: number; readonly feeMax: bigint; readonly operations: readonly Operation[] },
): PreparedTransaction {
  const result = signOpen({
    account: given.account,
    chainId,
    nonce: given.nonce,
    expiryHeight: Height.of(finalHeight() + BUNDLE_HEIGHTS),
    feeMax: given.feeMax,
    operations: given.operations,
  });
  assert(result.ok, "the testnet's own transactions can be encoded");
  return result.transaction;
}

function register(context: BuildersContext, builder: FundedAccount): Promise<void> {
  const operation = builderRegister({ feeRecipient: builder.account, bond: BUILDER_BOND });
  return sendAsBuilder(context, { builder, nonce: builder.firstNonce, operation });
}

/** Submits an operation on a builder's bond, and does not wait for its block. Throws CommandFailure "liveness". */
export async function sendAsBuilder(
  context: BuildersContext,
  { builder, nonce, operation }: { readonly builder: FundedAccount; readonly nonce: number; readonly operation: Operation },
): Promise<void> {
  const chain = { chainId: chainIdOf(context.files.genesis), finalHeight: context.finalHeight };
  const feeMax = BigInt(Math.max(REGISTRATION_OFFER_MIN, offerOf(context.files.genesis, { slots: 1 })));
  const { bytes } = signed(chain, { account: signerOf(builder), nonce, feeMax, operations: [operation] });
  const [target] = context.cluster.serving();
  if (target === undefined) throw new CommandFailure("liveness", "no validator is up to register a builder with");
  const { status, text } = await context.client.post(target.rpc, "/v1/transactions", bytes, REQUEST_DEADLINE_MS);
  if (status !== 202) throw new CommandFailure("liveness", `a builder's registration was refused (${status}): ${text.slice(0, 200)}`);
}

interface Searcher {
  readonly first: Account;
  readonly second: Account;
  nonce: number;
}

/** Sends bundles of two transfers to the builders in turn. The first searcher pays the second, and the second tips the builder. */
export function createBundleWorkload(
  context: BuildersContext,
  given: { readonly perSecond: number; readonly accounts: readonly FundedAccount[] },
): BundleWorkload {
  const { cluster, client, finalHeight, nowMs, files } = context;
  const chain = { chainId: chainIdOf(files.genesis), finalHeight };
  const searchers = pairsOf(given.accounts);
  const feeMax = BigInt(Math.max(BUNDLE_OFFER_MIN, offerOf(files.genesis, { slots: 1 })));
  let [submitted, made] = [0, 0];
  const refusals = new Map<string, number>();
  let timer: NodeJS.Timeout | undefined;
  let startMs = 0;

  function bundleFor(searcher: Searcher, builder: AccountId): Uint8Array {
    const nonce = searcher.nonce++;
    const pay = (to: AccountId, amount: bigint): Operation => transfer({ to, asset: FEE_ASSET, amount });
    const make = (account: Account, operation: Operation): PreparedTransaction =>
      signed(chain, { account, nonce, feeMax, operations: [operation] });
    const transactions = [make(searcher.first, pay(searcher.second.id, TIP)), make(searcher.second, pay(builder, TIP))];
    const [from, to] = [Height.of(finalHeight() + 1), Height.of(finalHeight() + BUNDLE_HEIGHTS)];
    // A builder counts a transfer as a tip only if it is signed for its group.
    const prepared = prepareBundle({ transactions, from, to, tip: TIP, rules: files.genesis.parameters.rules });
    assert(prepared.ok, "the testnet's own bundles are well-formed");
    return encodeBundleRequest(prepared.bundle);
  }

  function submitOne(): void {
    const builders = cluster.builders();
    const target = builders[made % Math.max(1, builders.length)];
    const searcher = searchers[made % searchers.length];
    const account = target === undefined ? undefined : files.builders[target.builder]?.account;
    made++;
    if (target === undefined || searcher === undefined || account === undefined) return;
    submitted++;
    client.post(target.rpc, "/v1/bundles", bundleFor(searcher, account), REQUEST_DEADLINE_MS).then(
      ({ status, text }) => {
        if (status !== 202) noteRefusal(codeOf(text));
      },
      // The builder was killed, so the bundle is lost. A searcher would notice that and ask another builder.
      () => noteRefusal("noAnswer"),
    );
  }

  function noteRefusal(code: string): void {
    refusals.set(code, (refusals.get(code) ?? 0) + 1);
  }

  return {
    start() {
      startMs = nowMs();
      timer = setInterval(() => {
        const due = Math.floor(((nowMs() - startMs) * given.perSecond) / 1_000);
        while (made < due) submitOne();
      }, TICK_MS);
    },
    stop: () => clearInterval(timer),
    get counters() {
      return { submitted, refused: [...refusals.values()].reduce((total, count) => total + count, 0), refusals };
    },
  };
}

function pairsOf(accounts: readonly FundedAccount[]): readonly Searcher[] {
  const pairs: Searcher[] = [];
  for (let index = 0; index + 1 < accounts.length; index += 2) {
    const [first, second] = [accounts[index], accounts[index + 1]];
    if (first === undefined || second === undefined) continue;
    const nonce = Math.max(first.firstNonce, second.firstNonce);
    pairs.push({ first: signerOf(first), second: signerOf(second), nonce });
  }
  return pairs;
}

/** The code of an error response, or its quoted text if it has none. */
function codeOf(text: string): string {
  return /"code":"([A-Za-z.]{1,40})"/.exec(text)?.[1] ?? text.slice(0, 80);
}

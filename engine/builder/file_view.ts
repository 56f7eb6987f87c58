/** The file's side of file_messages.ts: turns a request into the argument of `build`, and its result into hashes. It validates nothing. */

import type { AccountId, TransactionHash } from "../../types/ids.ts";
import { decodeMarketOperation } from "../../types/markets/market_operation.ts";
import { type Operation, signedTransactionCodec } from "../../types/transactions/transaction.ts";
import type { BlockToBuild, BuilderDefinition, OpenTransaction, PlacedOrder } from "./definition.ts";
import type { BuildRequest, CallResult, FileCall, ListedTransaction, NamedBlock } from "./file_messages.ts";

/** Returns the offer as plain data. Throws what `build` throws. */
export function callBuild(definition: BuilderDefinition, request: BuildRequest, send: (call: FileCall) => CallResult): unknown {
  const known = new Map<TransactionHash, OpenTransaction>();
  let isRunning = true;

  function view(listed: ListedTransaction): OpenTransaction {
    const transaction = known.get(listed.hash) ?? new TransactionView(listed);
    known.set(listed.hash, transaction);
    return transaction;
  }

  function call<Value>(name: FileCall["name"], input?: unknown): Value {
    const result = isRunning ? send({ name, input }) : { error: "its block is over; use the argument of the running build()" };
    if ("error" in result) throw new Error(`${name}(): ${result.error}`);
    return result.value as Value;
  }

  const viewsOf = (hashes: readonly TransactionHash[]) => hashes.map((hash) => known.get(hash) as OpenTransaction);
  const block: BlockToBuild = {
    ...request.terms,
    transactions: request.transactions.map(view),
    bundles: request.bundles.map((bundle) => ({ ...bundle, transactions: bundle.transactions.map(view) })),
    pack() {
      const { groups, transactions } = call<NamedBlock>("pack");
      return { groups: groups.map(viewsOf), transactions: viewsOf(transactions) };
    },
    simulate: (candidate) => call("simulate", named(candidate)),
    sign: (operations) => view(call("sign", operations)),
    market: (market) => call("market", market),
    book: (market) => call("book", market),
    subaccount: (number) => call("subaccount", number),
  };
  try {
    const offer: unknown = definition.build(block);
    return offer === undefined || offer === null ? undefined : named(offer);
  } finally {
    isRunning = false;
  }
}

/** Anything of another shape becomes null, which the builder then refuses. */
function named(candidate: unknown): unknown {
  if (typeof (Object(candidate) as { readonly then?: unknown }).then === "function") return { isPromise: true };
  const { groups, transactions, bid } = Object(candidate) as Readonly<Record<string, unknown>>;
  const hashOf = (each: unknown): unknown => (Object(each) as { readonly hash?: unknown }).hash;
  const hashesOf = (list: unknown): unknown => (Array.isArray(list) ? list.map(hashOf) : null);
  return { groups: Array.isArray(groups) ? groups.map(hashesOf) : null, transactions: hashesOf(transactions), bid };
}

/** Decodes on first use, since most builders read few transactions. */
class TransactionView implements OpenTransaction {
  readonly hash: TransactionHash;
  readonly sender: AccountId;
  readonly nonce: number;
  readonly #bytes: Uint8Array;
  #operations: readonly Operation[] | undefined;

  constructor({ hash, sender, nonce, bytes }: ListedTransaction) {
    this.hash = hash;
    this.sender = sender as AccountId;
    this.nonce = nonce;
    this.#bytes = bytes;
  }

  get operations(): readonly Operation[] {
    if (this.#operations !== undefined) return this.#operations;
    const decoded = signedTransactionCodec.decode(this.#bytes);
    this.#operations = decoded.ok ? decoded.value.payload.operations : [];
    return this.#operations;
  }

  get orders(): readonly PlacedOrder[] {
    return this.operations.map(decodeMarketOperation).filter((each): each is PlacedOrder => each?.type === "place");
  }
}

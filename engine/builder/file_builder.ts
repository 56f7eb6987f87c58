/** Lets a user's file compose a block: shows it what is pending, responds to its calls, and validates and simulates what it returns.
 *  BF5 A failure of the file is counted and reported, and makes no bid. BF6 After a timeout or a crash the file is not called for a while. */

import { type Application, type ParsedTransaction, type SimulatedGroup, TRANSACTION_KINDS } from "../../types/application.ts";
import type { AccountId, ChainId, Height } from "../../types/ids.ts";
import type { MarketsView } from "../../types/markets/terms.ts";
import { type Candidate, readCandidate, type Sources, sizeOfTail } from "./candidate.ts";
import type { BlockTerms, BuilderMarket, SimulatedBlock, SimulatedPart } from "./definition.ts";
import type { BuilderFile, CallResult, FileCall, FileFailure, ListedTransaction, NamedBlock } from "./file_messages.ts";
import { createOwnSigner, isBelow, type OwnSigner } from "./own_transactions.ts";
import { type BidContents, isRefused, type Packed, type PackRequest } from "./packing.ts";
import { candidatesOf } from "./tail.ts";

/** The last executed state. */
export interface ChainReader extends Pick<Application, "parse" | "query" | "describeCode"> {
  readonly markets: MarketsView | undefined;
}

export interface FileOptions {
  readonly file: BuilderFile;
  readonly feeAsset: number;
  readonly chain: () => ChainReader;
  readonly onFailure: (failure: NotedFailure) => void;
}

export interface NotedFailure extends FileFailure {
  readonly height: Height;
  /** The failures since the start, this one included. */
  readonly count: number;
}

export interface ComposeRequest extends PackRequest {
  readonly terms: Omit<BlockTerms, "account" | "feeAsset" | "takesGroups" | "height">;
  /** The transactions of our groups in unexecuted ancestors. */
  readonly reserved: readonly ParsedTransaction[];
  readonly pack: () => Packed;
}

export interface FileBuilder {
  /** Undefined makes no new bid. Without `bid`, the strategy decides. */
  compose(request: ComposeRequest): { readonly contents: BidContents; readonly bid: bigint | undefined } | undefined;
  readonly lastFailure: NotedFailure | undefined;
}

export const REST_MS_MIN = 1_000;
export const REST_MS_MAX = 64_000;
const BOOK_DEPTH = 64;
const MESSAGE_LENGTH_MAX = 2_000;

interface Identity {
  readonly account: AccountId;
  readonly chainId: ChainId;
  readonly sign: (message: Uint8Array) => Uint8Array;
}

export function createFileBuilder({ file, feeAsset, chain, onFailure }: FileOptions, identity: Identity): FileBuilder {
  let lastFailure: NotedFailure | undefined;
  let restMs = REST_MS_MIN;
  let restUntilMs = 0;

  function fail({ kind, message }: FileFailure, { height, terms }: ComposeRequest): undefined {
    if (kind === "timedOut" || kind === "crashed") {
      restUntilMs = terms.timeMs + restMs + (kind === "timedOut" ? file.timeoutMs : 0);
      restMs = Math.min(2 * restMs, REST_MS_MAX);
    }
    lastFailure = { kind, message: message.slice(0, MESSAGE_LENGTH_MAX), height, count: (lastFailure?.count ?? 0) + 1 };
    onFailure(lastFailure);
  }

  return {
    compose(request) {
      const { height, canSeal: takesGroups, bundles } = request;
      if (request.terms.timeMs < restUntilMs) return undefined;
      const session = new Session(request, chain(), identity);
      const terms = { ...request.terms, height, account: identity.account, feeAsset, takesGroups };
      const listed = bundles.map(({ id, tip, transactions }) => ({ id, tip, transactions: transactions.map(listedOf) }));
      const result = file.run({ terms, transactions: session.pooled.map(listedOf), bundles: listed }, (call) => session.respond(call));
      if (result.type === "failed") return fail(result.failure, request);
      if (result.type === "loading") return undefined;
      // A file that hangs now and then keeps its long rests.
      if (request.terms.timeMs > restUntilMs + REST_MS_MAX) restMs = REST_MS_MIN;
      const composed = result.offer === undefined ? undefined : session.accept(result.offer);
      return typeof composed === "string" ? fail({ kind: "invalidBlock", message: composed }, request) : composed;
    },
    get lastFailure() {
      return lastFailure;
    },
  };
}

/** The bytes are copied, since a view would take its whole buffer to the other thread. */
const listedOf = ({ hash, sender, nonce, bytes }: ParsedTransaction): ListedTransaction => ({
  hash,
  sender,
  nonce,
  bytes: new Uint8Array(bytes),
});

const isOpen = ({ bytes }: ParsedTransaction): boolean => bytes[0] === TRANSACTION_KINDS.open;

/** One call of `build`. */
class Session {
  readonly pooled: readonly ParsedTransaction[];
  readonly #request: ComposeRequest;
  readonly #chain: ChainReader;
  readonly #account: AccountId;
  readonly #signer: OwnSigner;
  readonly #sources: Sources;

  constructor(request: ComposeRequest, chain: ChainReader, identity: Identity) {
    const { height, bundles, canSeal, limits } = request;
    const candidates = candidatesOf(request.transactions, request);
    this.pooled = candidates.filter(isOpen);
    this.#request = request;
    this.#chain = chain;
    this.#account = identity.account;
    this.#signer = createOwnSigner({ ...identity, application: chain, height, pending: [...request.reserved, ...this.pooled] });
    const required = candidates.filter((each) => !isOpen(each));
    const pooled = new Map(this.pooled.map((each) => [each.hash, each]));
    this.#sources = { required, pooled, own: this.#signer.signed, bundles, canSeal, limits };
  }

  respond({ name, input }: FileCall): CallResult {
    if (name === "pack") return { value: namesOf(this.#request.pack()) };
    if (name === "simulate") {
      const candidate = readCandidate(input, this.#sources);
      return typeof candidate === "string" ? { error: candidate } : { value: this.#describe(candidate) };
    }
    if (name === "sign") {
      const signed = this.#signer.sign(input);
      return typeof signed === "string" ? { error: signed } : { value: listedOf(signed) };
    }
    if (!isBelow(input, 2 ** 32)) return { error: "expected a whole number" };
    const { markets } = this.#chain;
    if (name === "book") return { value: markets?.book({ market: input, depth: BOOK_DEPTH }) };
    return {
      value: markets && (name === "market" ? marketOf(markets, input) : markets.subaccount({ owner: this.#account, number: input })),
    };
  }

  /** BF2: the contents of the bid, or the error. */
  accept(offer: unknown): ReturnType<FileBuilder["compose"]> | string {
    const candidate = readCandidate(offer, this.#sources);
    if (typeof candidate === "string") return candidate;
    const { bid } = offer as { readonly bid: unknown };
    const { spendable } = this.#request.terms;
    if (bid !== undefined && (typeof bid !== "bigint" || bid < 1n || bid > spendable))
      return `the bid must be a bigint from 1 to ${spendable}, which the bond covers`;
    const { groups, bundles } = candidate;
    const results = this.#simulate(candidate);
    const failed = results.findIndex(({ result }) => !result.isIncluded);
    if (failed >= 0) return `groups[${failed}] fails with ${this.#partOf(results[failed] as SimulatedGroup).error}`;
    const tail = candidate.tail.filter((_, index) => !isRefused((results[groups.length + index] as SimulatedGroup).result));
    return { contents: { groups, bundles, tail, ...sizeOfTail(tail), gain: gainOf(results) }, bid };
  }

  #simulate({ groups, tail }: Candidate): readonly SimulatedGroup[] {
    return this.#request.simulate([
      ...groups.map((transactions) => ({ transactions, isAllOrNone: true })),
      ...tail.map((transaction) => ({ transactions: [transaction], isAllOrNone: false })),
    ]);
  }

  #describe(candidate: Candidate): SimulatedBlock {
    const results = this.#simulate(candidate);
    const parts = results.map((each) => this.#partOf(each));
    const count = candidate.groups.length;
    return { gain: gainOf(results), groups: parts.slice(0, count), transactions: parts.slice(count + this.#sources.required.length) };
  }

  #partOf({ result, gain }: SimulatedGroup): SimulatedPart {
    const receipts = result.isIncluded ? result.receipts : [result.failed];
    const code = receipts.flatMap((receipt) => [...receipt.operationCodes, receipt.code]).find((each) => each !== 0);
    return { gain, error: code === undefined ? undefined : this.#chain.describeCode(code) };
  }
}

const gainOf = (results: readonly SimulatedGroup[]): bigint => results.reduce((sum, { gain }) => sum + gain, 0n);

function namesOf({ groups, tail }: Packed): NamedBlock {
  const hashesOf = (transactions: readonly ParsedTransaction[]) => transactions.map(({ hash }) => hash);
  return { groups: groups.map(({ bundle }) => hashesOf(bundle.transactions)), transactions: hashesOf(tail.filter(isOpen)) };
}

function marketOf(markets: MarketsView, id: number): BuilderMarket | undefined {
  const market = markets.market(id);
  const quote = markets.assets().find(({ asset }) => asset === market?.quote);
  return market && quote && { ...market, quoteGrain: 10n ** BigInt(quote.grainDigits) };
}

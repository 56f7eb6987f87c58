/** Makes the operations of a simulated owner from a pool as a query shows it. It checks nothing, so it also proves false statements. */

import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { type AccountId, type ChainId, ZERO_HASH } from "../../../../types/ids.ts";
import type { HiddenInput } from "../api.ts";
import { combineOpenings, commit, encrypt, type Opening, scalarFromBytes } from "../crypto/commitments.ts";
import { type Holdings, proveBand, proveDealSide, proveDealSize, proveOrder, proveWithdrawal, type Secrets } from "../crypto/prove.ts";
import { encodeScalar } from "../crypto/scalars.ts";
import type { AccountCommitments, BandEdges, BandStatement, PoolScope } from "../crypto/statements.ts";
import { changeOf, encodePositions, type TakenPosition } from "../wire/lists.ts";
import { offerSigningBytes } from "../wire/offer.ts";
import { type Band, edgesOf, type Factors } from "../wire/terms.ts";
import { encodeNote, holdingsOf, openingsOfOrder } from "./notes.ts";
import type { MemberView, PoolView } from "./views.ts";

export interface Tools {
  readonly chainId: ChainId;
  readonly random: (length: number) => Uint8Array;
  /** Left out: real range proofs. */
  readonly rangeProver?: Secrets["rangeProver"];
}

export interface Person {
  readonly account: AccountId;
  readonly sign: (message: Uint8Array) => Uint8Array;
}

type Asset = "size" | "cash";

const NO_BAND: Band = { centre: 0, lotValue: 0, rate: 0 };
const OFFER_MS = 5_000;

export class Owner {
  readonly person: Person;
  readonly pool: PoolView;
  /** Undefined before the first deposit. */
  readonly member: MemberView | undefined;
  readonly held: Holdings;
  readonly #tools: Tools;

  constructor(tools: Tools, person: Person, pool: PoolView) {
    this.#tools = tools;
    this.person = person;
    this.pool = pool;
    this.member = pool.members.find(({ owner }) => owner === person.account);
    this.held = holdingsOf(this.member);
  }

  bandAt(rate: number): Band {
    return { centre: this.pool.value, lotValue: this.pool.lotValue, rate };
  }

  deposit(asset: Asset, grains: number): HiddenInput<"deposit"> {
    return { ...this.#owned({ size: 0n, cash: 0n, [asset]: BigInt(grains) }), asset, grains };
  }

  /** `rate` counts only for an account with a band. */
  withdraw(asset: Asset, grains: number, rate = 10): HiddenInput<"withdraw"> {
    const change = { size: 0n, cash: 0n, [asset]: -BigInt(grains) };
    const head = { ...this.#owned(change), asset, grains };
    if ((this.member?.band ?? null) !== null) return { ...head, ...this.#proveBand("withdrawal", change, rate) };
    const statement = { type: "withdrawal", scope: this.#scope, account: this.#account, asset, amount: BigInt(grains) } as const;
    return { ...head, ...NO_BAND, proof: proveWithdrawal(statement, this.#secrets()) };
  }

  close(): HiddenInput<"close"> {
    const [sizeBlinding, cashBlinding] = [this.held.size, this.held.cash].map(({ blinding }) => toHex(encodeScalar(blinding))) as [
      string,
      string,
    ];
    return { pool: this.pool.pool, version: this.#account.version, sizeBlinding, cashBlinding };
  }

  /** `edit` may change the ciphertexts before they are proved. */
  order(lots: readonly number[], edit: (ciphertexts: Uint8Array) => void = () => undefined): HiddenInput<"order"> {
    const { pool, held } = this;
    const order = { lots, seed: this.#tools.random(32) };
    const openings = openingsOfOrder(order);
    const ciphertexts = concatBytes(openings.map((opening) => encrypt(this.#scope.key, opening)));
    edit(ciphertexts);
    const terms = { auction: pool.auction?.number ?? 0, buyCosts: pool.auction?.buyCosts.map(BigInt) ?? [], lotSize: BigInt(pool.lot) };
    const proof = proveOrder(
      { type: "order", scope: this.#scope, account: this.#account, ...terms, ciphertexts },
      { ...this.#secrets(), lots: openings },
    );
    return {
      pool: pool.pool,
      version: this.#account.version,
      note: encodeNote({ held, order }),
      auction: terms.auction,
      ciphertexts,
      proof,
    };
  }

  renew(rate: number): HiddenInput<"renew"> {
    const change = { size: 0n, cash: 0n };
    return { ...this.#owned(change), ...this.#proveBand("renewal", change, rate) };
  }

  take(positions: readonly TakenPosition[], rate: number): HiddenInput<"take"> {
    const change = changeOf(positions);
    return { ...this.#owned(change), positions: encodePositions(positions), ...this.#proveBand("takeover", change, rate) };
  }

  /** `first` buys `lots` from this owner at v, or sells if they are negative. `edit` may change the ciphertext before it is proved. */
  deal(
    first: Owner,
    { lots, rate }: { readonly lots: number; readonly rate: number },
    edit?: (ciphertext: Uint8Array) => void,
  ): HiddenInput<"deal"> {
    const { random, chainId } = this.#tools;
    const deal = { lots: BigInt(lots), cash: -BigInt(lots) * BigInt(this.pool.value) };
    const [size, cash] = [deal.lots, deal.cash].map((amount) => ({ amount, blinding: scalarFromBytes(random(64)) })) as [Opening, Opening];
    const [scope, band, expiresAtMs] = [this.#scope, this.bandAt(rate), this.pool.timeMs + OFFER_MS];
    const terms = {
      scope,
      first: first.#account,
      second: this.#account,
      size: encrypt(scope.key, size),
      cash: commit(scope.key, cash),
      expiresAtMs,
    };
    edit?.(terms.size);
    const sideOf = (owner: Owner, role: "first" | "second") => {
      const after = (before: Opening, opening: Opening): Opening =>
        combineOpenings([
          { opening: before, factor: 1n },
          { opening, factor: role === "first" ? 1n : -1n },
        ]);
      const proof = proveDealSide(terms, { ...owner.#secrets(), size, cash, role, side: { ...owner.#account, edges: edgesFor(band) } });
      return { proof, note: encodeNote({ held: { size: after(owner.held.size, size), cash: after(owner.held.cash, cash) }, deal }) };
    };
    const [offered, own] = [sideOf(first, "first"), sideOf(this, "second")];
    const ofFirst = { first: first.person.account, firstVersion: terms.first.version, firstNote: offered.note };
    const firstBand = { firstCentre: band.centre, firstLotValue: band.lotValue, firstRate: rate };
    const offer = {
      pool: scope.pool,
      version: terms.second.version,
      ...ofFirst,
      ...firstBand,
      size: terms.size,
      cash: toHex(terms.cash),
      expiresAtMs,
    };
    const signature = first.person.sign(offerSigningBytes(chainId, { ...offer, second: this.person.account }));
    const proof = concatBytes([proveDealSize(terms, { size, randomness: random(32) }), offered.proof, own.proof]);
    return { ...offer, ...band, note: own.note, signature, proof };
  }

  get #scope(): PoolScope {
    return { chainId: this.#tools.chainId, pool: this.pool.pool, key: fromHex(this.pool.key) };
  }

  get #account(): AccountCommitments {
    const { version = 0, size = ZERO_HASH, cash = ZERO_HASH } = this.member ?? {};
    return { owner: this.person.account, version, size: fromHex(size), cash: fromHex(cash) };
  }

  #secrets(): Secrets {
    const { random, rangeProver } = this.#tools;
    return { held: this.held, randomness: random(32), ...(rangeProver && { rangeProver }) };
  }

  #owned(change: Factors): Pick<HiddenInput<"deposit">, "pool" | "version" | "note"> {
    const after = (asset: Asset): Opening => ({ ...this.held[asset], amount: this.held[asset].amount + change[asset] });
    return {
      pool: this.pool.pool,
      version: this.#account.version,
      note: encodeNote({ held: { size: after("size"), cash: after("cash") } }),
    };
  }

  #proveBand(purpose: BandStatement["purpose"], change: Factors, rate: number): Band & { readonly proof: Uint8Array } {
    const band = this.bandAt(rate);
    const statement: BandStatement = { type: "band", purpose, scope: this.#scope, account: this.#account, change, edges: edgesFor(band) };
    return { ...band, proof: proveBand(statement, this.#secrets()) };
  }
}

function edgesFor(band: Band): BandEdges {
  const { low, high } = edgesOf(band);
  return { low: BigInt(low), high: BigInt(high) };
}

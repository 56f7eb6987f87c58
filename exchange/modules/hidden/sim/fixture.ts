/** What tests and planted bugs share: margin's fixture with hidden and rekey, an auction pool, a margin pool, and four holders of a
 *  sealing key, who answer when a test says so. The model follows every block. */

import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import { verifyEd25519 as verifyPlanSignature } from "../../../../crypto/ed25519_noble.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { createSealingBackend } from "../../../../crypto/sealing/backend.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ModuleState } from "../../../../ledger/modules/interface.ts";
import { state as rekeyState } from "../../../../modules/rekey/state/index.ts";
import { revisionStateOf } from "../../../../modules/revision/state/index.ts";
import { createFastBls } from "../../../../simulator/cluster/fast_signatures.ts";
import type { ExecutableBlock, ParsedTransaction } from "../../../../types/application.ts";
import { bytesEqual, concatBytes, fromHex } from "../../../../types/bytes.ts";
import type { ModuleApi, Values } from "../../../../types/modules/declaration.ts";
import { localErrorOf } from "../../../../types/modules/result_codes.ts";
import type { PlannedModule } from "../../../../types/modules/upgrade_plan.ts";
import { usableVersionsOf } from "../../../../types/modules/versions.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import type { KeyHolder, KeySharing } from "../../../../types/sealing/key_holder.ts";
import type { KeyId } from "../../../../types/sealing/sealing.ts";
import {
  BTC,
  COIN,
  ETH,
  type FixtureOptions,
  idOf,
  MarginFixture,
  order,
  type Plan,
  SPOT,
  START_PRICE,
  signedPlanOf,
  USD,
} from "../../margin/sim/fixture.ts";
import { hidden } from "../api.ts";
import { encodeScalar, innerProduct, powersOf, scalarFromBytes } from "../crypto/scalars.ts";
import { publicGroup } from "../crypto/shares.ts";
import { formatPoolList } from "../wire/pool_list.ts";
import { type Action, slotsOfAction } from "./actions.ts";
import { Owner, type Person, type Tools } from "./owner.ts";
import { HiddenTestOracle } from "./test_oracle.ts";
import { proveToken, stateWithTokens } from "./tokens.ts";
import { eventsOf, type HiddenEvent, type PoolView, query, type Tables, tablesOf } from "./views.ts";

/** A lot is 0.01 coins in both, and begins at a dollar. */
export const [AUCTION_POOL, MARGIN_POOL] = [1, 2] as const;
export const NAMES = ["alice", "bob", "carol", "dave", "erin", "frank"] as const;
export const HOLDERS = ["validator 0", "validator 1", "validator 2", "validator 3"] as const;
export const COLLECT_MS = 2_000;
export const PARAMETERS = {
  accountFee: 7n,
  patienceMs: 6_000,
  pools: formatPoolList([SPOT, BTC].map((market) => ({ market, lots: 1, feePpm: 333, collectMs: COLLECT_MS }))),
};
/** With a third pool, which crosses at the index of ETH. */
export const MIDPOINT_POOL = 3;
export const WITH_MIDPOINT = { ...PARAMETERS, pools: `${PARAMETERS.pools},${SPOT}:1:333:${COLLECT_MS}:${ETH - SPOT}` };
export const suite = createSealingBackend(publicGroup);

const THRESHOLD = 3;
/** Margin's names have no keys. */
const signatureOf = (key: Uint8Array, message: Uint8Array): Uint8Array => concatBytes([sha256(concatBytes([key, message])), key]);
const verifyEd25519 = (key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean =>
  bytesEqual(signatureOf(key, message), signature) || verifyPlanSignature(key, message, signature);
export const personOf = (name: string): Person => ({ account: idOf(name), sign: (message) => signatureOf(fromHex(idOf(name)), message) });

export interface HiddenOptions {
  readonly seed?: number;
  /** Given: this state, and real range proofs. */
  readonly state?: ModuleState;
  /** Null: genesis does not activate the module. */
  readonly parameters?: Values | null;
  readonly traders?: readonly string[];
  /** The latest unless given. */
  readonly revision?: number;
  /** The module's version in genesis; the latest unless given. */
  readonly version?: number;
  /** False for wallets that encrypt their notes, which the model cannot read. */
  readonly isFollowed?: boolean;
  /** Further modules. */
  readonly others?: FixtureOptions["later"];
}

export class HiddenFixture {
  readonly chain: MarginFixture;
  readonly testOracle: HiddenTestOracle;
  readonly stream: Stream;
  readonly tools: Tools;
  /** Of the last block. */
  events: readonly HiddenEvent[] = [];
  sharing: KeySharing | undefined;
  secretShares: readonly Uint8Array[] = [];
  #secret = 0n;
  readonly #isFollowed: boolean;

  constructor({
    seed = 1,
    state,
    parameters = PARAMETERS,
    traders = [],
    revision = LATEST_REVISION,
    version = hidden.version,
    isFollowed = true,
    others = [],
  }: HiddenOptions = {}) {
    const latest = state ?? stateWithTokens;
    const isLatest = version === hidden.version;
    const first = {
      state: isLatest ? latest : { ...latest, api: usableVersionsOf(hidden).find((api) => api.version === version) as ModuleApi },
      ...(parameters && { parameters }),
    };
    const later = [first, ...(isLatest ? [] : [{ state: latest }]), { state: rekeyState, parameters: {} }, ...others];
    this.#isFollowed = isFollowed;
    this.chain = new MarginFixture({
      revision,
      later:
        revision === 0 ? later : [...later, { state: revisionStateOf(revision), parameters: { recordDeposit: 1_000n, recordsMax: 0 } }],
      jump: "50%",
      terms: { initialPpm: 500_000 },
      traders: ["frank", "maker", ...traders],
      backends: { bls: createFastBls(), verifyEd25519 },
    });
    const { ledger } = this.chain;
    this.testOracle = new HiddenTestOracle(ledger);
    this.stream = createStream(seed, "hidden world");
    this.tools = {
      chainId: ledger.chainId,
      random: (length) => this.stream.bytes(length),
      rangeProver: state === undefined ? proveToken : undefined,
    };
    const deposits = [USD, COIN].map((asset) => ({ type: "deposit", subaccount: 0, asset, grains: 10 ** 10 }) as const);
    const quotes = [order("buy", 100, START_PRICE - 10, { market: SPOT }), order("sell", 100, START_PRICE + 10, { market: SPOT })];
    this.chain.must(["maker", { type: "subaccountOpen", subaccount: 0 }, ...deposits, ...quotes]);
    this.share({ isFresh: true });
    this.run();
  }

  get ledger(): Ledger {
    return this.chain.ledger;
  }

  get tables(): Tables {
    return tablesOf(this.ledger) as Tables;
  }

  /** From the next block on the holders have other shares, of the same key or of a fresh one. */
  share({ isFresh }: { readonly isFresh: boolean }): void {
    const draw = (): bigint => scalarFromBytes(this.stream.bytes(64));
    if (isFresh) this.#secret = draw();
    const coefficients = [this.#secret, draw(), draw()];
    this.secretShares = HOLDERS.map((_, index) => encodeScalar(innerProduct(coefficients, powersOf(BigInt(index + 1), THRESHOLD))));
    const points = {
      publicKey: suite.publicKeyOf(encodeScalar(this.#secret)),
      shareKeys: this.secretShares.map((share) => suite.publicKeyOf(share)),
    };
    this.sharing = { key: { keyId: "" as KeyId, threshold: THRESHOLD, ...points }, holders: HOLDERS.map(idOf) };
  }

  pool(pool: number): PoolView {
    return query(this.ledger, "poolOf", { pool }) as PoolView;
  }

  owner(name: string, pool: number): Owner {
    return new Owner(this.tools, personOf(name), this.pool(pool));
  }

  /** Executes a block, with `raw` transactions last. Returns "ok" or the error of each. Throws if the model objects or a twin differs. */
  run(
    plans: readonly Plan[] = [],
    { afterMs = 1, raw = [] }: { readonly afterMs?: number; readonly raw?: readonly Uint8Array[] } = {},
  ): string[] {
    const planned = this.chain.block(plans, afterMs);
    const transactions = [...planned.transactions.slice(), ...raw.map((bytes) => this.parse(bytes))];
    const block: ExecutableBlock = { ...planned, transactions, keySharing: this.sharing };
    const result = this.ledger.execute(block);
    const error = this.#isFollowed ? this.testOracle.follow(block, result) : result.moduleFailures?.[0]?.message;
    if (error !== undefined) throw new Error(`at height ${block.height}, ${error}`);
    if (this.chain.twins.some((twin) => twin.execute(block).stateRoot !== result.stateRoot))
      throw new Error("a restored ledger has another root");
    this.events = eventsOf(result);
    return result.receipts.map(
      ({ code, operationCodes: [first = code] }) => localErrorOf(first, hidden.id, [hidden])?.name ?? this.ledger.describeCode(first),
    );
  }

  /** Executes the blocks up to the plan's height, in which the model sees the module's new version. */
  upgrade(planned: PlannedModule): void {
    const { ledger } = this;
    const plan = { name: "upgrade", sequence: ledger.modules.upgrades.nextSequence, height: ledger.height + 2, modules: [planned] };
    this.run([["venue", signedPlanOf(ledger, plan)]]);
    this.run();
  }

  send(name: string, action: Action): string {
    return this.run([[name, slotsOfAction(action)]])[0] as string;
  }

  parse(bytes: Uint8Array): ParsedTransaction {
    const parsed = this.ledger.parse(bytes);
    if (!parsed.ok) throw new Error(`a transaction does not parse: ${parsed.refusal.code}`);
    return parsed.transaction;
  }

  /** The free transactions that the holder with this index owes now. `shareOf` replaces its honest shares. */
  dueOf(index: number, shareOf?: KeyHolder["shareOf"]): Uint8Array[] {
    const secretShare = this.secretShares[index] as Uint8Array;
    const holder = {
      validator: idOf(HOLDERS[index] as string),
      shareOf: shareOf ?? ((points) => suite.sharePoints({ secretShare, points })),
    };
    return this.ledger.query("dueTransactions", holder).flatMap(({ make }) => make(() => new Uint8Array(64)) ?? []);
  }

  /** One block with all that these holders owe. */
  answer(...holders: readonly number[]): string[] {
    return this.run([], { raw: holders.flatMap((index) => this.dueOf(index)) });
  }

  /** Shares, and then amounts. */
  open(): void {
    this.answer(0, 1, 2);
    this.answer(3);
  }

  /** The reporters name a price, or none for 0, and the first block of the next second runs. */
  second(price = this.chain.prices[BTC] ?? 0): void {
    const { chain } = this;
    chain.prices[BTC] = price;
    this.run(chain.reports());
    this.run([], { afterMs: 1_000 - (chain.timeMs % 1_000) });
  }
}

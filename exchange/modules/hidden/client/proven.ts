/** HO22 Reads what a wallet relies on from state proofs. A node's report only says which entries to prove, and how long to wait. */

import { ClientError, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { ModuleClient, ProofResult, ReadOptions } from "../../../../client/modules/interface.ts";
import type { Session } from "../../../../client/modules/session.ts";
import { type AccountId, ZERO_HASH } from "../../../../types/ids.ts";
import type { AuctionRecord, BandRecord, HoldRecord, hidden, PoolRecord } from "../api.ts";
import { decodeFactors } from "../wire/lists.ts";
import { type Band, type Edges, edgesOf } from "../wire/terms.ts";
import type { Output, StoredMember } from "./views.ts";
import type { NotedAccount } from "./wallet.ts";

/** One node's word on a pool. `stored` is undefined if it has given none. */
export interface Report {
  readonly pool: number;
  readonly height: number;
  readonly stored: Output<"poolOf"> | undefined;
}

/** `timeMs` is that of the certified header. */
export type ProvenPool = PoolRecord & { readonly pool: number; readonly timeMs: number };
export type ProvenMember = NotedAccount & Pick<StoredMember, "owner" | "status" | "band" | "lots">;

export interface OpenedPosition {
  readonly owner: AccountId;
  /** Negative if short. */
  readonly lots: number;
  readonly band: Band & Edges;
}

const READ = { what: "The pool could not be proven" } as const;
const POOL_FIELDS = ["isLive", "isHeld", "hasIndex", "sizeHeld", "cashHeld"] as const;
/** Funding moves v by less than this share all the time, which is not worth waiting for. */
const VALUE_DRIFT = 0.001;
/** A node may report a height that will never be certified. */
const WAIT_MS_MAX = 5_000;

export class ProvenReader {
  readonly #module: ModuleClient<typeof hidden>;
  readonly #session: Session;
  /** The newest state that was proven. A node that could go back could try the wallet on one state after another. */
  #height = 0;

  constructor(module: ModuleClient<typeof hidden>, session: Session) {
    this.#module = module;
    this.#session = session;
  }

  get minHeight(): number {
    return Math.max(this.#height, this.#session.seen.written);
  }

  async report(pool: number): Promise<Report> {
    const read = await this.#module.poolOf({ pool });
    return read.ok ? { pool, height: read.height, stored: read.value } : { pool, height: 0, stored: undefined };
  }

  async pool({ pool, height, stored }: Report): Promise<ProvenPool> {
    const agrees = (record: PoolRecord | undefined): boolean =>
      stored === undefined ||
      (POOL_FIELDS.every((field) => record?.[field] === stored[field]) &&
        Math.abs((record?.value ?? 0) - stored.value) <= VALUE_DRIFT * stored.lotValue);
    const { value, header } = orThrow(await this.#prove((how) => this.#module.pools.prove({ pool }, how), height, agrees), READ);
    if (value === undefined) throw inputError(`The chain has no hidden pool ${pool}. See: sealstone hidden show`);
    return { ...value, pool, timeMs: header.timeMs };
  }

  /** The table has no proofs of absence. A node that denies an auction only keeps the wallet from ordering. */
  async auction({ pool, height, stored }: Report): Promise<AuctionRecord | null> {
    const reported = stored?.auction ?? null;
    if (reported === null) return null;
    const agrees = (record: AuctionRecord | undefined): boolean => record?.number === reported.number;
    const proven = await this.#prove((how) => this.#module.auctions.prove({ pool }, how), height, agrees);
    return !proven.ok && proven.reason === "absenceUnprovable" ? null : (orThrow(proven, READ).value ?? null);
  }

  /** Without its band. */
  async account({ pool, height, stored }: Report, owner: AccountId): Promise<ProvenMember | undefined> {
    const reported = stored?.members.find((each) => each.owner === owner);
    const proven = await this.#prove(
      (how) => this.#module.accounts.prove({ pool, owner }, how),
      height,
      (record) => record?.version === reported?.version && record?.status === reported?.status,
    );
    const { value } = orThrow(proven, READ);
    return value && { ...value, owner, factors: decodeFactors(value.factors), band: null, lots: null };
  }

  /** The two proofs may be of different states. An account that has a size never lacks a band, or "all" would move out its cash. */
  async marginAccount(report: Report, owner: AccountId): Promise<ProvenMember | undefined> {
    for (let attempt = 0; attempt < 2; attempt++) {
      const [account, band] = await Promise.all([this.account(report, owner), this.#band(report, owner)]);
      if (band !== undefined || account === undefined || account.size === ZERO_HASH) return account && { ...account, ...band };
    }
    throw wrongPool(report.pool);
  }

  /** Undefined unless the pool is held, and in version 1, whose table lacks these fields. */
  async hold({ pool }: Report): Promise<HoldRecord | undefined> {
    const { value } = orThrow(await this.#module.live.prove({ pool }, { minHeight: this.minHeight }), READ);
    return value?.target ? value : undefined;
  }

  /** A node can leave a position out, but not make one up. */
  async opened(report: Report): Promise<OpenedPosition[]> {
    const owners = new Set(report.stored?.members.flatMap(({ owner, lots }) => (lots === null ? [] : [owner])));
    const positions = [...owners].map(async (owner) => {
      const { band, lots = null } = (await this.#band(report, owner)) ?? {};
      return band === undefined || lots === null ? [] : [{ owner, band, lots }];
    });
    return (await Promise.all(positions)).flat();
  }

  async #band({ pool, height, stored }: Report, owner: AccountId) {
    const { band, lots } = stored?.members.find((each) => each.owner === owner) ?? {};
    const agrees = (record: BandRecord | undefined): boolean =>
      record?.centre === band?.centre && record?.rate === band?.rate && (record?.lots ?? 0) === Math.abs(lots ?? 0);
    const { value } = orThrow(await this.#prove((how) => this.#module.bands.prove({ pool, owner }, how), height, agrees), READ);
    if (value === undefined) return undefined;
    const { centre, lotValue, rate, isShort } = value;
    return { band: { centre, lotValue, rate, ...edgesOf(value) }, lots: value.lots === 0 ? null : isShort ? -value.lots : value.lots };
  }

  /** The certified state is a block or more behind the reported one, so this waits for the latter if the two disagree. */
  async #prove<Value>(
    prove: (how: ReadOptions) => Promise<ProofResult<Value | undefined>>,
    reportedHeight: number,
    agrees: (value: Value | undefined) => boolean,
  ): Promise<ProofResult<Value | undefined>> {
    let proven = await prove({ minHeight: this.minHeight });
    if (proven.ok ? proven.height < reportedHeight && !agrees(proven.value) : proven.reason === "absenceUnprovable") {
      const later = await prove({ minHeight: Math.max(reportedHeight, this.minHeight), signal: AbortSignal.timeout(WAIT_MS_MAX) });
      if (later.ok) proven = later;
    }
    if (proven.ok) this.#height = Math.max(this.#height, proven.height);
    return proven;
  }
}

export function wrongPool(pool: number): ClientError {
  const advice = "Use another node.";
  return new ClientError(`The node describes pool ${pool} differently from the certified state. ${advice}`, {
    type: "read",
    reason: "wrongPool",
    advice,
  });
}

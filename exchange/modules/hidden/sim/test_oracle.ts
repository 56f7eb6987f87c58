/** HO13: follows a ledger block by block with the model, and checks the invariants. */

import { readRun } from "../../../../chaos/modules/model_runs.ts";
import { query as queryOf } from "../../../../chaos/modules/reading.ts";
import type { TestOracle } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ExecutableBlock, ExecutionResult } from "../../../../types/application.ts";
import { bytesEqual, concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Layout, Values } from "../../../../types/modules/declaration.ts";
import { disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import { decodePayload } from "../../../../types/modules/layout.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { signedTransactionCodec } from "../../../../types/transactions/transaction.ts";
import { venue } from "../../../types/venue/venue.ts";
import { margin } from "../../margin/api.ts";
import { hidden } from "../api.ts";
import { amountPoint, commit } from "../crypto/commitments.ts";
import { PlainBudget } from "./budget.ts";
import { Endings } from "./endings.ts";
import { type PlainAccount, PlainPool } from "./model.ts";
import { decodeNote, holdingsOf } from "./notes.ts";
import { isBeyond } from "./plain_claims.ts";
import { checkCrossing } from "./plain_index.ts";
import { BrokenRule, check, percent } from "./rules.ts";
import { eventsOf, type MemberView, type PoolView, query, type Tables, tablesOf } from "./views.ts";

const HOOK_WORK = 16_384;

/** The operation of the hidden module that is all of this open transaction, if there is one. */
export function readOperation(bytes: Uint8Array): { readonly sender: string; readonly name: string; readonly input: Values } | undefined {
  const decoded = signedTransactionCodec.decode(bytes);
  const run = decoded.ok ? readRun(decoded.value.payload.operations) : undefined;
  const layout: Layout | undefined = run?.module === hidden.id ? Object.values(hidden.operations)[run.operation] : undefined;
  const input = layout && run && decodePayload(layout, run.payload);
  return decoded.ok && layout && input ? { sender: decoded.value.payload.sender, name: layout.name, input } : undefined;
}

export class HiddenTestOracle implements TestOracle {
  /** How often each event occurred, with its outcome or reason. */
  readonly reached = new Map<string, number>();
  readonly #ledger: Ledger;
  readonly #budget = new PlainBudget();
  readonly #endings: Endings;
  readonly #pools = new Map<number, PlainPool>();
  /** The versions whose commitments were opened. */
  readonly #checked = new Set<number>();
  /** By pool, v as it was last checked. */
  readonly #values = new Map<number, string>();
  /** By pool, the sharing of the key in which it last requested an opening. */
  readonly #requestedIn = new Map<number, number | undefined>();

  /** By midpoint pool, the mid of its auction before the present block. */
  readonly #references = new Map<number, number>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
    this.#endings = new Endings(ledger);
  }

  follow(block: ExecutableBlock, result: ExecutionResult): string | undefined {
    const tables = tablesOf(this.#ledger);
    const failure = result.moduleFailures?.find(({ module }) => module === hidden.name);
    if (failure !== undefined) return `hidden.${failure.handler} failed: ${failure.message}`;
    try {
      if (tables !== undefined) this.#follow(tables, block, result);
      return undefined;
    } catch (error) {
      if (error instanceof BrokenRule) return error.message;
      throw error;
    }
  }

  #follow(tables: Tables, block: ExecutableBlock, result: ExecutionResult): void {
    const inputs = this.#readInputs(block, result);
    const views = new Map<number, PoolView>();
    const viewOf = (pool: number): PoolView =>
      views.get(pool) ?? (views.set(pool, query(this.#ledger, "poolOf", { pool }) as PoolView).get(pool) as PoolView);
    for (const [pool, plain] of this.#pools) plain.followValue(tables.pools.get({ pool }), disputeTimeOf(tables.clock));
    this.#checkWindUpsBegun(tables, { result, inputs });
    this.#followHolds(tables);
    const hasSlowTakeovers = this.#ledger.query("changesAt", block.height).slowTakeovers;
    const sharing = tables.keys.get({ id: 0 })?.sharing;
    for (const event of eventsOf(result)) {
      this.#count([event.name, "outcome" in event ? event.outcome : "reason" in event ? event.reason : ""].join(" ").trim());
      if (!("pool" in event)) continue;
      const { pool } = event;
      if (event.name === "poolOpened") this.#pools.set(pool, new PlainPool());
      if (event.name === "requested") this.#requestedIn.set(pool, sharing);
      if (event.name === "auctionEnded" && event.outcome === "settled" && this.#requestedIn.get(pool) !== sharing)
        this.#count("settledInLaterSharing");
      if (event.name === "requested" && viewOf(pool).kind === "auction" && viewOf(pool).hasIndex) {
        checkCrossing(this.#ledger, tables, { pool: viewOf(pool), reference: this.#references.get(pool) ?? 0 });
        this.#count("crossed");
      }
      const midOf = (number: number): number => tables.results.get({ pool, number })?.mid ?? 0;
      this.#pools.get(pool)?.apply(event, { pool: viewOf(pool), input: inputs.get(event.transaction) ?? {}, midOf, hasSlowTakeovers });
    }
    for (const [pool, plain] of this.#pools) {
      const { value, lotValue } = tables.pools.get({ pool }) ?? {};
      const valuation = `${value} ${lotValue} ${plain.isInGrace}`;
      if (views.has(pool) || this.#values.get(pool) !== valuation) this.#checkPool(viewOf(pool), plain);
      this.#values.set(pool, valuation);
      this.#references.set(pool, tables.auctions.get({ pool })?.mid ?? 0);
    }
    this.#endings.follow(tables, result);
    this.#checkRequests(tables);
    if (views.size > 0) this.#checkFunds(tables);
  }

  /** HO45: without a live contract, only the venue begins a wind-up. Call it before `#followHolds`. */
  #checkWindUpsBegun({ live }: Tables, { result, inputs }: { result: ExecutionResult; inputs: ReadonlyMap<unknown, Values> }): void {
    for (const [pool, plain] of this.#pools) {
      const row = live.get({ pool });
      if (row?.isWindingUp !== true || plain.hold?.isWindingUp === true) continue;
      if (!this.#ledger.query("changesAt", this.#ledger.height).holdsWaitForPrices) continue;
      const status = queryOf(this.#ledger, margin, "contracts", {})?.contracts.find(({ market }) => market === row.market)?.status;
      const isRetiring = (input: Values): boolean => input.pool === pool && Object.keys(input).length === 1;
      const hasVenueActed = [...inputs.values()].some(isRetiring) || result.moduleEvents?.some(({ module }) => module === venue.id);
      check(hasVenueActed === true || (status !== "stale" && status !== "grace"), "HO45: a wind-up begins at an old price");
    }
  }

  /** A pool that retires in this block has lost its row, so the model keeps the last one. */
  #followHolds({ live, clock }: Tables): void {
    const { patienceMs = 0 } = query(this.#ledger, "status", {}) ?? {};
    for (const [pool, plain] of this.#pools) {
      const row = live.get({ pool });
      // Version 1 has no target.
      if (row !== undefined) [plain.hold, plain.isFirstVersion] = [row.target > 0 ? row : undefined, row.target === undefined];
      plain.isLate = disputeTimeOf(clock) - (plain.hold?.sinceMs ?? 0) >= patienceMs;
    }
  }

  /** By transaction. An owner's note says whether its proof should hold. */
  #readInputs({ transactions, timeMs, height }: ExecutableBlock, { receipts }: ExecutionResult): ReadonlyMap<string | undefined, Values> {
    const inputs = new Map<string | undefined, Values>();
    const { bucketMs = 0 } = query(this.#ledger, "status", {}) ?? {};
    const isListed = this.#ledger.query("changesAt", height).listedProofs;
    for (const [position, { hash, bytes }] of transactions.slice().entries()) {
      const operation = readOperation(bytes);
      if (operation === undefined) continue;
      inputs.set(hash, operation.input);
      const note = operation.input.note instanceof Uint8Array ? decodeNote(operation.input.note) : undefined;
      const code = receipts.at(position)?.operationCodes[0];
      const sender = this.#ledger.query("accountOfKey", operation.sender as AccountId);
      this.#budget.follow({ ...operation, sender }, { code, timeMs, bucketMs, isListed });
      if (code === hidden.errors.badProof.code) this.#count("badProof");
      check(note?.isFalse !== true || code !== 0, `ZK3, HO3: a false ${operation.name} of ${operation.sender} was accepted`);
      check(
        note?.isFalse !== false || code !== hidden.errors.badProof.code,
        `ZK3: a true ${operation.name} of ${operation.sender} was refused`,
      );
    }
    if (inputs.size > 0) this.#budget.checkReserve({ timeMs, bucketMs });
    return inputs;
  }

  #checkPool(pool: PoolView, { accounts, isInGrace, claims, hold }: PlainPool): void {
    check(
      pool.members.length === accounts.size && pool.accounts === accounts.size,
      `HO1: pool ${pool.pool} has other accounts than the model`,
    );
    // HO14: a pool that waits for the hooks' work is paused.
    const isWaiting = !pool.hasIndex && (this.#ledger.query("work").hooks[hidden.name] ?? 0) >= HOOK_WORK;
    for (const member of pool.members)
      this.#checkAccount(pool, member, accounts.get(member.owner) as PlainAccount, claims.owedBy(member.owner));
    for (const { owner, status, band } of isInGrace || isWaiting || hold?.isWindingUp === true ? [] : pool.members) {
      const isFar = band === null || Math.min(pool.value - band.low, band.high - pool.value) > percent(pool, 4);
      check(status !== "free" || isFar, `PM3: ${owner} in pool ${pool.pool} should have lapsed`);
    }
    for (const asset of ["size", "cash"] as const) {
      const sum = [...accounts.values()].reduce((all, account) => all + account[asset], asset === "cash" ? claims.total : 0n);
      check(sum === BigInt(pool[`${asset}Held`]), `HO1: the ${asset} of pool ${pool.pool} adds up to ${sum}, not ${pool[`${asset}Held`]}`);
    }
  }

  #checkAccount(pool: PoolView, member: MemberView, { size, cash, band, status }: PlainAccount, owed: bigint): void {
    const name = `${member.owner} in pool ${pool.pool}`;
    check(
      member.status === status && member.band?.low === band?.low && member.band?.high === band?.high,
      `HO1: ${name} differs from the model`,
    );
    if (!this.#checked.has(member.version)) {
      const held = holdingsOf(member);
      const opens = (asset: "size" | "cash", amount: bigint): boolean =>
        toHex(commit(fromHex(pool.key), { ...held[asset], amount })) === member[asset];
      check(opens("size", size) && opens("cash", cash), `HO1: ${name} does not hold the model's amounts`);
      this.#checked.add(member.version);
    }
    if (band === undefined)
      return check(cash + owed >= 0n && (pool.kind === "margin" ? size === 0n : size >= 0n), `HO2: ${name} is overdrawn`);
    check(owed === 0n, `HO37: ${name} has proved that it is solvent, and has not repaid`);
    const distance = Math.min(pool.value - band.low, band.high - pool.value);
    check(
      [band.low, band.high].every((edge) => cash + size * BigInt(edge) >= 0n),
      `PM2: ${name} is not solvent across its band`,
    );
    check(distance >= 0 || (status === "opened" && !isBeyond({ size, band }, pool.value)), `PM5: v has left the band of ${name}`);
  }

  #checkRequests({ requests }: Tables): void {
    for (const { key, value } of requests.list({ limit: 1_000 }).entries) {
      const sums = this.#pools.get(value.pool)?.asked.get(key.request);
      check(sums !== undefined && bytesEqual(concatBytes(sums.points), value.points), "HO4: a request is not for the sums of HO6 or PM3");
      const isOpened = !value.isCombined || bytesEqual(concatBytes(sums.amounts.map(amountPoint)), value.commitments);
      check(isOpened, `HO10: the shares of request ${key.request} do not open the model's amounts`);
    }
  }

  /** Anybody can give the module more. */
  #checkFunds({ pools }: Tables): void {
    const owed = new Map<number, bigint>();
    for (const { value: pool } of pools.list({ limit: 1_000 }).entries) {
      for (const side of ["size", "cash"] as const) {
        const amount = BigInt(pool[`${side}Held`] + pool[`${side}Due`]) * 10n ** BigInt(pool[`${side}Digits`]);
        owed.set(pool[`${side}Asset`], (owed.get(pool[`${side}Asset`]) ?? 0n) + amount);
      }
    }
    for (const [asset, amount] of owed) {
      const held = this.#ledger.query("account", { account: moduleAccountOf(hidden.id), asset }).record?.available ?? 0n;
      check(held >= amount, `HO1: the pools owe ${amount} of asset ${asset}, and the module has ${held}`);
    }
  }

  #count(name: string): void {
    this.reached.set(name, (this.reached.get(name) ?? 0) + 1);
  }
}

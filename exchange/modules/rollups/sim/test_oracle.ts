/** OR14: gives each block's events to the models, and compares final roots, escrows and the module's money with theirs. */

import { postedOf } from "../../../../chaos/modules/posted.ts";
import { activeOf, rowsOf } from "../../../../chaos/modules/reading.ts";
import { FEE_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { TestOracle, TestOracleContext } from "../../../../chaos/workload/module_model.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import type { TableReaders } from "../../../../ledger/modules/application.ts";
import type { ActiveModule, ValuesOf } from "../../../../ledger/modules/interface.ts";
import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { ModuleEvent } from "../../../../types/modules/event.ts";
import { rekey } from "../../../../types/modules/rekey.ts";
import { rollups } from "../api.ts";
import { bankCode } from "./bank_program.ts";
import { ModelRollup } from "./model.ts";
import { type EventName, type EventOf, type Honest, ModelChain, type Moment } from "./model_chain.ts";

type Context = Pick<TestOracleContext, "ledger" | "verifyEd25519">;
type Prices = ValuesOf<typeof rollups.parameters>;

/** The input of `init`, by which a run tells the follower whom to expect to win. The bank program ignores it. */
export const encodeHonest = ({ accounts, arePunctual }: Honest): Uint8Array =>
  concatBytes([Uint8Array.of(Number(arePunctual)), ...[...accounts].map(fromHex)]);

const honestIn = (input: Uint8Array): Honest => ({
  accounts: new Set(toHex(input.subarray(1)).match(/.{64}/g)),
  arePunctual: input[0] === 1,
});

/** `asset` is that of the bank program. */
export class RollupTestOracle implements TestOracle {
  readonly #context: Context;
  readonly #asset: number;
  readonly #code: string;
  readonly #chains = new Map<number, ModelChain>();
  readonly #pages = new Set<string>();
  /** The accounts that had a changed key before this block, where rollups must learn of it. */
  #changed: ReadonlySet<string> = new Set();
  #lastQueued: EventOf<"queued"> | undefined;
  #created: EventOf<"created"> | undefined;
  #fees = 0n;
  #nowMs = 0;
  #timeMs: number | undefined;

  constructor(context: Context, asset: number) {
    this.#context = context;
    this.#asset = asset;
    this.#code = toHex(sha256(bankCode(asset)));
  }

  follow(...[{ timeMs }, { moduleEvents = [] }]: Parameters<TestOracle["follow"]>): string | undefined {
    this.#nowMs += Math.min(timeMs - (this.#timeMs ?? timeMs), 2_000);
    this.#timeMs = timeMs;
    const active = activeOf(this.#context.ledger, rollups);
    if (active === undefined) return undefined;
    for (const event of moduleEvents) {
      const moment = { nowMs: this.#nowMs, timeMs, attachment: event.attachment };
      const error = event.module === rollups.id ? this.#note(event, moment, active.parameters as Prices) : undefined;
      if (error !== undefined) return error;
    }
    const { ledger } = this.#context;
    if (ledger.query("changesAt", ledger.height).presentKeys)
      this.#changed = new Set(rowsOf(ledger, rekey, "accounts").map(({ account }) => account));
    return this.#findStateError(active);
  }

  #note({ event, payload }: ModuleEvent, moment: Moment, { recordFee, gasFee }: Prices): string | undefined {
    const layout = Object.values(rollups.events)[event];
    const [name, fields] = [layout?.name as EventName, layout?.decode(payload, 0) as never];
    const { rollup, entry, fuel, method, input }: EventOf<"queued"> = fields;
    const page = name === "exited" ? `${rollup} ${entry >> 9}` : undefined;
    if (["created", "queued", "batched"].includes(name) || (page !== undefined && !this.#pages.has(page))) this.#fees += recordFee;
    if (page !== undefined) this.#pages.add(page);
    if (name === "queued") this.#fees += ((BigInt(fuel) + 499n) / 500n) * gasFee;
    if (name === "queued" && !this.#followsKey(fields)) return "AK13: an account with a changed key has queued an entry without it";
    if (name === "created") {
      this.#created = fields;
      return undefined;
    }
    // The entry of `init` says who is honest, so the model of a creator with a changed key knows nobody.
    if (this.#created !== undefined) {
      const { ledger, verifyEd25519 } = this.#context;
      // OR15: the block that creates the rollup decides.
      const freeLeaves = ledger.query("changesAt", ledger.height).boundedRollupState ? 1_048_576 : 0;
      const terms = { chainId: ledger.chainId, rollup, asset: this.#asset, freeLeaves, verifyEd25519 };
      const model = this.#created.code === this.#code ? new ModelRollup(terms) : undefined;
      this.#chains.set(rollup, new ModelChain(this.#created, model, honestIn(method === "init" ? input : new Uint8Array())));
      this.#created = undefined;
    }
    return this.#chains.get(rollup)?.[name](fields, moment);
  }

  #followsKey(entry: EventOf<"queued">): boolean {
    const last = this.#lastQueued;
    this.#lastQueued = entry;
    return entry.method === "set-key" || !this.#changed.has(entry.sender) || (last?.method === "set-key" && last.sender === entry.sender);
  }

  #findStateError({ account, tables: untyped }: ActiveModule): string | undefined {
    const [{ ledger }, tables] = [this.#context, untyped as TableReaders<typeof rollups>];
    const held = new Map<number, bigint>();
    const add = (asset: number, amount: bigint): unknown => held.set(asset, (held.get(asset) ?? 0n) + amount);
    let [staked, burnt] = [0n, this.#fees];
    for (const [rollup, chain] of this.#chains) {
      if (tables.rollups.get({ rollup })?.finalRoot !== chain.final.root)
        return `OR6: rollup ${rollup} has another final root than its model`;
      for (const [asset, amount] of chain.escrows) {
        if (tables.escrows.get({ rollup, asset })?.held !== amount) return `OR14: an escrow of rollup ${rollup} is not deposits less exits`;
        add(asset, amount);
      }
      staked += chain.staked;
      burnt += chain.burnt;
    }
    const totals = tables.totals.get({}) ?? { staked: 0n, burnt: 0n };
    if (totals.staked !== staked || totals.burnt !== burnt) return "OR11: the stakes or what is burnt differ from the model's";
    const owed = tables.owed.list({ limit: 1_000 }).entries.reduce((sum, { value }) => sum + value.amount, 0n);
    add(FEE_ASSET, staked + burnt + owed);
    // Anybody can pay into the module's account.
    const isShort = [...held].some(([asset, amount]) => postedOf(ledger, account, asset) < amount);
    return isShort ? "OR11: the module's account holds less than its escrows, stakes, debts and what is burnt" : undefined;
  }
}

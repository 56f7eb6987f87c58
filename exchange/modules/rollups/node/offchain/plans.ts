/** OR24, OR26: the batches that a sequencer has begun and that are not proven posted yet, with the state that they lead to, and their log. */

import { assert } from "../../../../../types/assert.ts";
import { concatBytes } from "../../../../../types/bytes.ts";
import { countBytes, countIn, nonceOf } from "../../crypto/keys.ts";
import type { Tree } from "../../crypto/tree.ts";
import type { Checkpoint } from "../../replica/checkpoint.ts";
import { type Entry, type Machine, type StepResult, step, type Verified } from "../../replica/step.ts";
import { decodeBatch, encodeBatch } from "../../wire/batch_bytes.ts";
import { type BatchData, callAt, declaredFuelOf, decodeCall, type InboxEntry } from "../../wire/entries.ts";
import { CALL_BYTES } from "../../wire/terms.ts";
import { type Folder, RecordFile } from "./record_file.ts";
import { headerOf } from "./replica_store.ts";

export interface Plan {
  readonly batch: number;
  readonly firstInbox: number;
  readonly timeMs: number;
  readonly inbox: readonly InboxEntry[];
  readonly calls: Uint8Array[];
  readonly results: StepResult[];
  /** What its entries declare. */
  fuel: number;
  /** A sealed plan may have been posted, so it never changes. */
  isSealed: boolean;
  /** How many of its steps the log has. */
  logged: number;
}

/** Where the next plan begins. */
export type Head = Omit<Checkpoint, "steps">;

const LOG_FILE = "calls";
/** From this size on, the log is rewritten once it is mostly of batches that are posted. */
const LOG_BYTES = 1024 * 1024;

export const dataOf = ({ timeMs, inbox, calls }: Plan): BatchData => ({ timeMs, inbox, calls: concatBytes(calls) });

export class Plans {
  /** Consecutive, from the base's next batch on. */
  list: Plan[] = [];
  /** Calls with receipts whose plans are void, in their order. They come behind all plans. */
  orphans: Uint8Array[] = [];
  readonly #machine: Machine;
  readonly #log: RecordFile;
  #base: Checkpoint;
  /** The log has plans that are void, so nothing may be appended to it. */
  #isLogStale = false;

  /** `base` is the state after the batches that are proven posted. */
  constructor(machine: Machine, folder: Folder, base: Checkpoint) {
    this.#machine = machine;
    this.#base = base;
    const { file, records } = RecordFile.open(folder, LOG_FILE, headerOf(machine));
    this.#log = file;
    this.#restore(readPlans(records));
  }

  get head(): Head {
    const last = this.list.at(-1);
    if (last === undefined) return this.#base;
    return { batches: last.batch + 1, taken: last.firstInbox + last.inbox.length, timeMs: last.timeMs, tree: last.results.at(-1)?.tree };
  }

  /** The plan that takes calls, if there is one. */
  get open(): Plan | undefined {
    const last = this.list.at(-1);
    return last?.isSealed === false ? last : undefined;
  }

  /** Seals the last plan, and begins one with these entries. */
  begin(timeMs: number, entries: { readonly inbox: readonly InboxEntry[]; readonly call?: Uint8Array | undefined } & Verified): Plan {
    const [{ inbox, call }, { batches: batch, taken: firstInbox, tree }, { open }] = [entries, this.head, this];
    if (open !== undefined) open.isSealed = true;
    const plan: Plan = { batch, firstInbox, timeMs, inbox, calls: [], results: [], fuel: 0, isSealed: false, logged: 0 };
    for (const entry of call === undefined ? inbox : [...inbox, call])
      this.add(plan, entry, { before: tree, verifiedKey: entries.verifiedKey });
    assert(plan.results.length > 0, "OR2: a batch has an entry");
    this.list.push(plan);
    return plan;
  }

  /** `before` is the tree for a plan's first entry. */
  add(plan: Plan, entry: Entry, { before, verifiedKey }: { readonly before?: Tree } & Verified = {}): void {
    const isCall = entry instanceof Uint8Array;
    const tree = plan.results.length === 0 ? before : plan.results.at(-1)?.tree;
    plan.results.push(step(this.#machine, tree, entry, plan.timeMs, { verifiedKey }));
    plan.fuel += isCall ? declaredFuelOf(entry) : entry.fuel;
    if (isCall) plan.calls.push(entry);
  }

  /** Returns when all that is planned is on the device. */
  save(): void {
    assert(this.orphans.length === 0, "the log keeps calls until they have new plans");
    const liveBytes = this.list.reduce((sum, { results }) => sum + results.length * CALL_BYTES, 0);
    if (this.#isLogStale || this.#log.size > LOG_BYTES + 4 * liveBytes) this.#log.replace(this.list.map((plan) => chunkOf(plan, 0)));
    else for (const plan of this.list) if (plan.logged < plan.results.length) this.#log.append(chunkOf(plan, plan.logged));
    for (const plan of this.list) plan.logged = plan.results.length;
    this.#isLogStale = false;
  }

  /** One more batch is proven posted, with these results. Unless they are the first plan's own, all plans are void. */
  rebase(base: Checkpoint, results: readonly StepResult[]): void {
    this.#base = base;
    if (this.list[0]?.results === results) this.list.shift();
    else this.void();
  }

  void(): void {
    this.#isLogStale ||= this.list.length > 0;
    this.orphans = [...this.list.splice(0).flatMap(({ calls }) => calls), ...this.orphans];
  }

  close(): void {
    this.#log.close();
  }

  #restore(logged: readonly Logged[]): void {
    const base = this.#base;
    const hasRun = (bytes: Uint8Array): boolean => {
      const call = decodeCall(bytes);
      return call === undefined || call.nonce < nonceOf(base.tree, call.sender);
    };
    const rest = logged.filter(({ batch }) => batch >= base.batches);
    const missed = logged.filter(({ batch }) => batch < base.batches).flatMap(({ calls }) => calls.filter((call) => !hasRun(call)));
    const [first] = rest;
    const fits = first === undefined || (first.batch === base.batches && first.firstInbox === base.taken && first.timeMs >= base.timeMs);
    if (missed.length > 0 || !fits) {
      this.#isLogStale = true;
      this.orphans = [...missed, ...rest.flatMap(({ calls }) => calls)];
      return;
    }
    for (const { timeMs, inbox, calls } of rest) {
      const plan = this.begin(timeMs, { inbox, call: calls[0] });
      for (const call of calls.slice(1)) this.add(plan, call);
      // The process that was killed may have posted it.
      Object.assign(plan, { isSealed: true, logged: plan.results.length });
    }
  }
}

type Logged = Pick<Plan, "batch" | "firstInbox" | "timeMs" | "inbox" | "calls">;

/** The plan's number and first inbox entry, and its steps from one on as a batch. The first chunk has all inbox entries. */
function chunkOf(plan: Plan, from: number): Uint8Array {
  const rest = from === 0 ? plan : { ...plan, inbox: [], calls: plan.calls.slice(from - plan.inbox.length) };
  return concatBytes([countBytes(plan.batch), countBytes(plan.firstInbox), encodeBatch(dataOf(rest))]);
}

function readPlans(records: readonly Uint8Array[]): readonly Logged[] {
  const plans: Logged[] = [];
  for (const record of records) {
    const [batch, data, last] = [countIn(record), decodeBatch(record.subarray(16)), plans.at(-1)];
    assert(data !== undefined, "a record with a valid checksum is a chunk of a plan");
    const calls = Array.from({ length: data.calls.length / CALL_BYTES }, (_, index) => callAt(data.calls, index));
    if (last?.batch === batch) last.calls.push(...calls);
    else plans.push({ ...data, batch, firstInbox: countIn(record.subarray(8)), calls });
  }
  return plans;
}

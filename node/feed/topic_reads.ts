/** Decides when each followed topic is read, and publishes what has changed.
 *  PF4 a public topic is read once for all. PF5 an account is read when it has changed. PF6 what cannot be kept fresh is dropped. */

import type { FanOut } from "../../types/feed/fan_out.ts";
import type { TopicKind } from "../../types/feed/topics.ts";
import type { AccountId } from "../../types/ids.ts";

type Json = Readonly<Record<string, unknown>>;

/** Null: there is no such item. After "busy" a later read may succeed. */
export type Reading = Json | null | "busy" | "refused";

export interface TopicReadsOptions {
  /** Never rejects. */
  readonly read: (topic: string) => Promise<Reading>;
  readonly fanOut: Pick<FanOut<unknown>, "publish" | "drop" | "latestOf" | "followerCountOf">;
  readonly height: () => number;
}

interface Entry {
  readonly name: string;
  readonly kind: TopicKind;
  isOpen: boolean;
  /** The last block that is known to have changed it. */
  changedHeight: number;
  /** The round in which its last read began. */
  readRound: number;
  /** In how many recent rounds it had changed, as of `changedRound`. */
  changeCount: number;
  changedRound: number;
}

const READS_AT_ONCE = 128;
const OVERDUE_ROUNDS = 10;
const DRIFT = { readsPerRound: 50, roundsApart: 10 } as const;
/** Only assets and orders are refused beyond it. An account's other topics are few, and no stranger can take their room. */
const ACCOUNT_TOPICS_MAX = 64;
/** For each round, so a change counts half after 17 s. */
const CHANGE_DECAY = 0.98;
/** They differ from block to block while an account stays the same. */
const PROOF_FIELDS = { proof: undefined, header: undefined, certificate: undefined, root: undefined } as const;
const TIME_FIELDS = { height: 0, executedHeight: 0, fromHeight: 0, toHeight: 0, timeMs: 0 } as const;

export class TopicReads {
  readonly counts = { public: 0, account: 0 };
  readonly #options: TopicReadsOptions;
  readonly #public = new Set<Entry>();
  readonly #byAccount = new Map<AccountId, Set<Entry>>();
  /** The one that was read longest ago is first. */
  readonly #drifting = new Set<Entry>();
  readonly #nextRound = new Set<Entry>();
  /** They take turns, so that none can keep the others waiting. */
  readonly #queues = { public: new Set<Entry>(), changed: new Set<Entry>(), first: new Set<Entry>() };
  readonly #dueSinceRound = new Map<Entry, number>();
  readonly #reading = new Set<Entry>();
  readonly #arrived: (readonly [Entry, Reading])[] = [];
  #round = 0;

  constructor(options: TopicReadsOptions) {
    this.#options = options;
  }

  get hasAccounts(): boolean {
    return this.#byAccount.size > 0;
  }

  get hasWork(): boolean {
    return this.#reading.size > 0 || Object.values(this.#queues).some(({ size }) => size > 0);
  }

  /** Returns the function that closes it. */
  open(name: string, kind: TopicKind): () => void {
    const entry: Entry = {
      name,
      kind,
      isOpen: true,
      changedHeight: this.#options.height(),
      readRound: this.#round,
      changeCount: 0,
      changedRound: 0,
    };
    const group = kind.type === "public" ? this.#public : (this.#byAccount.get(kind.account) ?? new Set());
    group.add(entry);
    if (kind.type === "account") this.#byAccount.set(kind.account, group);
    if (kind.type === "account" && kind.canDrift) this.#drifting.add(entry);
    if (kind.type === "account" && kind.item !== undefined && group.size > ACCOUNT_TOPICS_MAX) this.#arrived.push([entry, "refused"]);
    else this.#queues.first.add(entry);
    return () => {
      entry.isOpen = false;
      for (const each of [group, this.#drifting, this.#nextRound, this.#dueSinceRound, ...Object.values(this.#queues)]) each.delete(entry);
      if (kind.type === "account" && group.size === 0) this.#byAccount.delete(kind.account);
    };
  }

  noteChanged(account: AccountId, height: number): void {
    for (const entry of this.#byAccount.get(account) ?? []) {
      entry.changedHeight = height;
      this.#nextRound.add(entry);
    }
  }

  noteAllChanged(height: number): void {
    for (const account of this.#byAccount.keys()) this.noteChanged(account, height);
  }

  beginRound(): void {
    const { fanOut } = this.#options;
    const round = ++this.#round;
    for (const [{ name }, since] of this.#dueSinceRound) if (round - since >= OVERDUE_ROUNDS) fanOut.drop(name);
    const queue = this.#queues.public;
    const due = [...this.#public].filter((each) => queue.has(each) || (each.kind.type === "public" && round % each.kind.rounds === 0));
    due.sort((left, right) => fanOut.followerCountOf(right.name) - fanOut.followerCountOf(left.name));
    queue.clear();
    for (const entry of due) this.#enqueue(entry, queue);
    this.#enqueueChanged();
    let count = 0;
    for (const entry of this.#drifting) {
      if (count++ === DRIFT.readsPerRound || round - entry.readRound < DRIFT.roundsApart) break;
      this.#queues.first.add(entry);
    }
  }

  startReads(hasTime: () => boolean): void {
    const queues = Object.values(this.#queues);
    while (this.#reading.size < READS_AT_ONCE && queues.some(({ size }) => size > 0) && hasTime()) {
      for (const [entry] of queues) if (entry !== undefined) this.#start(entry);
    }
  }

  /** Results wait for this call, so that a page gets those of one round in one message. */
  publishArrived(): void {
    const { fanOut } = this.#options;
    for (const [entry, reading] of this.#arrived.splice(0)) {
      this.#reading.delete(entry);
      if (!entry.isOpen) continue;
      if (reading === "busy") {
        this.#nextRound.add(entry);
        continue;
      }
      this.#dueSinceRound.delete(entry);
      // A 404 has no height, so it does not tell whether the index is behind.
      const isUnknownOrder = reading === null && entry.kind.type === "account" && entry.kind.item === "order";
      if (reading === "refused" || isUnknownOrder) fanOut.drop(entry.name);
      else if (entry.kind.type === "account") this.#publishAccount(entry, reading);
      else if (reading === null || reading.output === null) fanOut.drop(entry.name);
      else fanOut.publish(entry.name, JSON.stringify(reading));
    }
  }

  /** PF6: what changes rarely goes first, since anybody can follow all market makers at no cost. */
  #enqueueChanged(): void {
    const queue = this.#queues.changed;
    for (const entry of this.#nextRound) {
      entry.changeCount = 1 + entry.changeCount * CHANGE_DECAY ** (this.#round - entry.changedRound);
      entry.changedRound = this.#round;
      queue.add(entry);
    }
    this.#nextRound.clear();
    const due = [...queue].sort((left, right) => Math.floor(left.changeCount) - Math.floor(right.changeCount));
    queue.clear();
    for (const entry of due) this.#enqueue(entry, queue);
  }

  #enqueue(entry: Entry, queue: Set<Entry>): void {
    queue.add(entry);
    if (!this.#dueSinceRound.has(entry)) this.#dueSinceRound.set(entry, this.#round);
  }

  #start(entry: Entry): void {
    for (const queue of Object.values(this.#queues)) queue.delete(entry);
    if (this.#reading.has(entry)) {
      this.#nextRound.add(entry);
      return;
    }
    this.#reading.add(entry);
    this.counts[entry.kind.type]++;
    entry.readRound = this.#round;
    if (this.#drifting.delete(entry)) this.#drifting.add(entry);
    if (entry.name.startsWith("/changes/")) this.#arrived.push([entry, { changedHeight: entry.changedHeight }]);
    else void this.#options.read(entry.name).then((reading) => this.#arrived.push([entry, reading]));
  }

  #publishAccount(entry: Entry, reading: Json | null): void {
    const { fanOut } = this.#options;
    // Histories are written behind execution.
    const height = reading?.toHeight ?? reading?.executedHeight ?? reading?.height;
    if (typeof height === "number" && height < entry.changedHeight) this.#nextRound.add(entry);
    const value = reading && { ...reading, ...PROOF_FIELDS };
    const last = fanOut.latestOf(entry.name);
    if (last === undefined || contentOf(JSON.parse(last) as Json | null) !== contentOf(value))
      fanOut.publish(entry.name, JSON.stringify(value));
  }
}

const contentOf = (value: Json | null): string => JSON.stringify(value && { ...value, ...TIME_FIELDS });

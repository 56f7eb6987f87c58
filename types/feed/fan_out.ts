/** Sends the values of topics to the connections that follow them. Nodes and gateways both use it, and give it values and time.
 *  PF2 an update is encoded once. PF3 a slow connection has no queue. PF7 all that clients can grow is limited. */

import { AddressShares } from "../collections/address_shares.ts";
import { AWAITED_TOPICS_MAX, COMMAND_LENGTH_MAX, parseJson, REPORT_MESSAGES, type Update, VALUE_LENGTH_MAX } from "./messages.ts";
import { patchBetween } from "./patch.ts";
import { kindOfTopic, type TopicKind } from "./topics.ts";

export interface FanOutLimits {
  readonly connectionsMax: number;
  /** Of one connection. */
  readonly topicsMax: number;
  /** Of all values, topics and subscriptions. As much again may be unsent. */
  readonly bytesMax: number;
}

export interface FanOutOptions<Message> {
  readonly limits: FanOutLimits;
  readonly encode: (text: string) => Message;
  /** A topic has got its first follower. Returns what to call when it has lost its last. It must not publish or drop at once. */
  readonly open: (topic: string, kind: TopicKind) => () => void;
  /** Asks for a call of `flush` soon. */
  readonly onDue: () => void;
}

export interface FeedSocket<Message> {
  unsentBytes(): number;
  send(message: Message): void;
  close(): void;
}

export type EndReason = "client" | "malformed" | "slow" | "replaced";

interface Topic {
  readonly id: number;
  readonly name: string;
  readonly kind: TopicKind;
  readonly followers: Set<Follower>;
  readonly close: () => void;
  value: string | undefined;
  /** The encoded update from the previous value to this one. */
  patch: string;
}

interface Follower {
  readonly socket: FeedSocket<unknown>;
  readonly topics: Set<Topic>;
  readonly due: Map<Topic, "patch" | "snapshot">;
  readonly dropped: Set<string>;
  awaitedCount: number;
  /** Since the last `keepAlive`. */
  commandCount: number;
  sentCount: number;
  readCount: number;
  sentAtKeepAlive: number;
  blockedIntervals: number;
}

/** More than a page follows. Only a gateway needs more. */
export const PAGE_TOPICS_MAX = 64;
export const FEED_LIMITS: FanOutLimits = { connectionsMax: 10_000, topicsMax: 2 ** 18, bytesMax: 2 ** 28 };

/** What each takes in memory, about. */
const TOPIC_BYTES = 1_024;
const SUBSCRIPTION_BYTES = 128;
/** A message ends with the update that passes this length, and a socket with as many unsent bytes gets no further one. */
const MESSAGE_LENGTH = 64 * 1_024;
const BLOCKED_INTERVALS_MAX = 30;
/** In one interval, for each topic that a connection may have. A gateway passes commands on, over the connection that all pages share. */
const COMMANDS_PER_TOPIC = 8;

export class FanOut<Message> {
  readonly totals = { messages: 0, bytes: 0, dropped: 0, ends: new Map<EndReason, number>() };
  readonly #options: FanOutOptions<Message>;
  readonly #topics = new Map<string, Topic>();
  readonly #followers = new Set<Follower>();
  readonly #shares = new AddressShares<Follower>();
  readonly #due = new Set<Follower>();
  /** Those with more topics than a page. */
  readonly #large = new Set<Follower>();
  /** The messages of the running flush, by their updates. */
  readonly #messages = new Map<string, Message>();
  readonly #snapshots = new Map<Topic, string>();
  #bytes = 0;
  #nextId = 0;

  constructor(options: FanOutOptions<Message>) {
    this.#options = options;
  }

  get limits(): FanOutLimits {
    return this.#options.limits;
  }

  get size(): Readonly<Record<"connections" | "topics" | "bytes", number>> {
    return { connections: this.#followers.size, topics: this.#topics.size, bytes: this.#bytes };
  }

  followerCountOf(name: string): number {
    return this.#topics.get(name)?.followers.size ?? 0;
  }

  latestOf(name: string): string | undefined {
    return this.#topics.get(name)?.value;
  }

  hasRoomFor(address: string): boolean {
    return this.#followers.size < this.#options.limits.connectionsMax || this.#shares.replaceableBy(address) !== undefined;
  }

  /** The caller passes on the socket's messages and its end. */
  add(socket: FeedSocket<Message>, address: string): { readonly onMessage: (text: unknown) => void; readonly onClose: () => void } {
    const counts = { awaitedCount: 0, commandCount: 0, sentCount: 0, readCount: 0, sentAtKeepAlive: 0, blockedIntervals: 0 };
    const follower: Follower = { socket, topics: new Set(), due: new Map(), dropped: new Set(), ...counts };
    const isFull = this.#followers.size >= this.#options.limits.connectionsMax;
    const replaced = isFull ? (this.#shares.replaceableBy(address) ?? follower) : undefined;
    this.#followers.add(follower);
    this.#shares.add(follower, address);
    if (replaced !== undefined) this.#end(replaced, "replaced");
    return { onMessage: (text) => this.#receive(follower, text), onClose: () => this.#end(follower, "client") };
  }

  publish(name: string, value: string): void {
    const topic = this.#topics.get(name);
    if (topic === undefined || topic.value === value) return;
    const before = topic.value;
    const patch = before === undefined ? "" : encodeUpdate([name, patchBetween({ before, after: value })]);
    const growth = value.length + patch.length - bytesOf(topic);
    if (value.length > VALUE_LENGTH_MAX || this.#bytes + growth > this.#options.limits.bytesMax) {
      this.drop(name);
      return;
    }
    this.#bytes += growth;
    topic.value = value;
    topic.patch = patch;
    for (const follower of topic.followers) {
      if (before === undefined) follower.awaitedCount--;
      follower.due.set(topic, before === undefined || follower.due.has(topic) ? "snapshot" : "patch");
      this.#due.add(follower);
    }
    this.#options.onDue();
  }

  /** Tells the topic's followers that they have to poll it. */
  drop(name: string): void {
    for (const follower of this.#topics.get(name)?.followers ?? []) {
      this.#unfollow(follower, name);
      this.#refuse(follower, name);
    }
  }

  /** Sends one message each to at most so many connections. Returns whether others still wait. */
  flush(countMax: number): boolean {
    let count = 0;
    for (const follower of this.#due) {
      if (count++ === countMax) break;
      this.#due.delete(follower);
      if (!isBlocked(follower)) this.#send(follower);
    }
    this.#messages.clear();
    this.#snapshots.clear();
    return this.#due.size > 0;
  }

  /** Call it every KEEP_ALIVE_MS. */
  keepAlive(): void {
    let unsentBytes = 0;
    for (const follower of this.#followers) {
      const ownBytes = follower.socket.unsentBytes();
      unsentBytes += ownBytes;
      follower.blockedIntervals = isBlocked(follower) ? follower.blockedIntervals + 1 : 0;
      const isOverLimit = ownBytes > 0 && unsentBytes > this.#options.limits.bytesMax;
      if (isOverLimit || follower.blockedIntervals > BLOCKED_INTERVALS_MAX) this.#end(follower, "slow");
      else if (follower.sentCount === follower.sentAtKeepAlive) this.#markDue(follower);
      follower.sentAtKeepAlive = follower.sentCount;
      follower.commandCount = 0;
    }
  }

  #receive(follower: Follower, text: unknown): void {
    if (!this.#followers.has(follower)) return;
    const isShort = typeof text === "string" && text.length <= COMMAND_LENGTH_MAX;
    const { follow, unfollow, read } = ((isShort && parseJson(text)) || {}) as Readonly<Record<string, unknown>>;
    if (++follower.commandCount > COMMANDS_PER_TOPIC * this.#options.limits.topicsMax) this.#end(follower, "malformed");
    else if (typeof follow === "string") this.#follow(follower, follow);
    else if (typeof unfollow === "string") this.#unfollow(follower, unfollow);
    else if (typeof read === "number" && Number.isInteger(read) && read > follower.readCount && read <= follower.sentCount) {
      follower.readCount = read;
      follower.blockedIntervals = 0;
      if (follower.due.size + follower.dropped.size > 0) this.#markDue(follower);
    } else this.#end(follower, "malformed");
  }

  #follow(follower: Follower, name: string): void {
    const kind = kindOfTopic(name);
    if (kind === undefined || !this.#makeRoomFor(follower)) {
      if (follower.dropped.size >= AWAITED_TOPICS_MAX + follower.topics.size) this.#end(follower, "slow");
      else this.#refuse(follower, name);
      return;
    }
    const topic = this.#topics.get(name) ?? this.#open(name, kind);
    if (follower.topics.has(topic)) return;
    follower.dropped.delete(name);
    follower.topics.add(topic);
    topic.followers.add(follower);
    this.#bytes += SUBSCRIPTION_BYTES;
    if (follower.topics.size > PAGE_TOPICS_MAX) this.#large.add(follower);
    if (topic.value === undefined) follower.awaitedCount++;
    else {
      follower.due.set(topic, "snapshot");
      this.#markDue(follower);
    }
  }

  /** A quarter of the memory is kept for values that grow. A page takes its room from the largest connection whatever their
   *  addresses are, since behind a proxy all have the same. That one stays open: a gateway would come back, and displace the next. */
  #makeRoomFor({ topics, awaitedCount, dropped }: Follower): boolean {
    const { topicsMax, bytesMax } = this.#options.limits;
    if (topics.size >= topicsMax || awaitedCount + dropped.size >= AWAITED_TOPICS_MAX) return false;
    const hasRoom = (): boolean => 4 * this.#bytes < 3 * bytesMax;
    if (hasRoom() || topics.size >= PAGE_TOPICS_MAX) return hasRoom();
    const [largest] = [...this.#large].sort((left, right) => right.topics.size - left.topics.size);
    if (largest === undefined) return false;
    let publicCount = 0;
    for (const { name, kind } of largest.topics) {
      if (hasRoom() || !this.#large.has(largest)) break;
      if (kind.type === "public" && publicCount++ < PAGE_TOPICS_MAX) continue;
      this.#unfollow(largest, name);
      this.#refuse(largest, name);
    }
    return hasRoom();
  }

  #open(name: string, kind: TopicKind): Topic {
    const close = this.#options.open(name, kind);
    const topic: Topic = { id: this.#nextId++, name, kind, followers: new Set(), close, value: undefined, patch: "" };
    this.#topics.set(name, topic);
    this.#bytes += TOPIC_BYTES;
    return topic;
  }

  #unfollow(follower: Follower, name: string): void {
    follower.dropped.delete(name);
    const topic = this.#topics.get(name);
    if (topic === undefined || !follower.topics.delete(topic)) return;
    follower.due.delete(topic);
    topic.followers.delete(follower);
    this.#bytes -= SUBSCRIPTION_BYTES;
    if (topic.value === undefined) follower.awaitedCount--;
    if (follower.topics.size <= PAGE_TOPICS_MAX) this.#large.delete(follower);
    if (topic.followers.size > 0) return;
    this.#topics.delete(name);
    this.#bytes -= TOPIC_BYTES + bytesOf(topic);
    topic.close();
  }

  #refuse(follower: Follower, name: string): void {
    this.totals.dropped++;
    follower.dropped.add(name);
    this.#markDue(follower);
  }

  #markDue(follower: Follower): void {
    this.#due.add(follower);
    this.#options.onDue();
  }

  #send(follower: Follower): void {
    const { due, dropped } = follower;
    const updates: string[] = [];
    let length = 0;
    for (const name of dropped) {
      if (length >= MESSAGE_LENGTH) break;
      dropped.delete(name);
      updates.push(encodeUpdate([name, null]));
      length += name.length;
    }
    let key = updates.join();
    for (const [topic, form] of due) {
      if (length >= MESSAGE_LENGTH) break;
      due.delete(topic);
      const update = form === "patch" ? topic.patch : (this.#snapshots.get(topic) ?? encodeUpdate([topic.name, topic.value ?? null]));
      if (form === "snapshot") this.#snapshots.set(topic, update);
      updates.push(update);
      length += update.length;
      key += `${form === "patch" ? "+" : "="}${topic.id}`;
    }
    let message = this.#messages.get(key);
    if (message === undefined) {
      message = this.#options.encode(`[${updates.join()}]`);
      this.#messages.set(key, message);
    }
    this.totals.messages++;
    this.totals.bytes += length;
    follower.sentCount++;
    if (due.size + dropped.size > 0) this.#due.add(follower);
    follower.socket.send(message);
  }

  #end(follower: Follower, reason: EndReason): void {
    if (!this.#followers.delete(follower)) return;
    this.#shares.delete(follower);
    this.#due.delete(follower);
    for (const { name } of follower.topics) this.#unfollow(follower, name);
    this.totals.ends.set(reason, (this.totals.ends.get(reason) ?? 0) + 1);
    follower.socket.close();
  }
}

const encodeUpdate = (update: Update): string => JSON.stringify(update);

const bytesOf = ({ value = "", patch }: Topic): number => value.length + patch.length;

const isBlocked = ({ sentCount, readCount, socket }: Follower): boolean =>
  sentCount - readCount >= 2 * REPORT_MESSAGES || socket.unsentBytes() >= MESSAGE_LENGTH;

/** A cluster of decryption machines over a network that drops, repeats and reorders, with Byzantine validators: all from one seed. Messages
 *  pass through their codecs. After `calmMs` the network drops nothing more, as partial synchrony has it. Byzantine validators run the same
 *  machine and change what it sends, and add what no machine sends. */

import { createDecryptions } from "../../../../engine/sealing/decryption/decryptions.ts";
import type { DecryptionConfig, DecryptionEffect, Decryptions, HeldBlock } from "../../../../engine/sealing/decryption/interface.ts";
import { findSeed } from "../../../../engine/sealing/decryption/validate.ts";
import type { ValidatorIndex } from "../../../../types/ids.ts";
import { type DecryptionMessage, decodeSealingMessage, encodeSealingMessage } from "../../../../types/sealing/decryption_message.ts";
import type { Tested } from "../../../crypto/sealing/support.ts";
import { createPrng, type Prng } from "../../../support/prng.ts";
import { type ByzantineFixture, type Misbehaviour, misbehave } from "./byzantine.ts";
import { blockOf, index, itemOf, type Keys, type Sealed, type TestItem } from "./fixture.ts";

export interface ClusterOptions {
  readonly tested: Tested;
  readonly keys: Keys;
  readonly seed: number;
  readonly lanes: readonly (readonly Sealed[])[];
  readonly config: DecryptionConfig;
  /** By validator. */
  readonly byzantineValidators: ReadonlyMap<number, Misbehaviour>;
  /** Honest ones that never say a word. */
  readonly dead?: readonly number[];
  readonly dropRate: number;
  readonly calmMs: number;
}

export interface ClusterResult {
  /** Broken promises, in words. */
  readonly faults: readonly string[];
  /** Byzantine validators that at least one honest validator penalized. */
  readonly blamed: ReadonlySet<number>;
  readonly nodes: readonly Decryptions[];
  readonly blocks: readonly HeldBlock[];
  readonly endMs: number;
}

type Event = { readonly atMs: number; readonly order: number; readonly run: () => void };

const END_MS = 60_000;

export function runCluster(options: ClusterOptions): ClusterResult {
  const { tested, keys, lanes, config, byzantineValidators, dropRate, calmMs } = options;
  const validatorCount = keys.key.shareKeys.length;
  const prng = createPrng(options.seed);
  const blocks = lanes.map((kinds, at) => {
    const items = kinds.map((kind) => itemOf(tested, { key: keys.key, kind, prng }));
    return blockOf({ items, key: keys.key, number: at + 1, view: prng.below(100) });
  });
  const everybody = Array.from({ length: validatorCount }, (_, at) => index(at));
  const silent = new Set<number>(options.dead ?? []);
  const honest = everybody.filter((at) => !byzantineValidators.has(at) && !silent.has(at));
  // O6: without faults, the random delays here would make honest openers late.
  const seedsWithinMs = honest.length < everybody.length ? 30 : Number.POSITIVE_INFINITY;
  const nodes = everybody.map((self) => createDecryptions({ suite: tested.suite, self, validatorCount, config }));
  const faults: string[] = [];
  const blamed = new Set<number>();
  const released = everybody.map(() => new Set<string>());
  const timers = everybody.map(() => Number.POSITIVE_INFINITY);
  const events: Event[] = [];
  let nowMs = 0;
  let order = 0;
  const at = (atMs: number, run: () => void): void => {
    events.push({ atMs, order: order++, run });
  };

  function transmit(from: number, to: number, message: DecryptionMessage): void {
    if (silent.has(to)) return;
    const bytes = encodeSealingMessage(message);
    const copies = prng.real() < 0.1 ? 2 : 1;
    for (let copy = 0; copy < copies; copy++) {
      if (nowMs < calmMs && prng.real() < dropRate) continue;
      at(nowMs + 1 + prng.below(40), () => {
        const decoded = decodeSealingMessage(bytes);
        if (!decoded.ok || decoded.message.type === "list") return;
        perform(to, (nodes[to] as Decryptions).receive({ from: index(from), message: decoded.message, nowMs }));
      });
    }
  }

  function send(self: number, to: readonly number[], message: DecryptionMessage): void {
    if (!byzantineValidators.has(self)) checkRelease(self, message);
    for (const receiver of to) {
      const misbehaviour = byzantineValidators.get(self);
      const messages =
        misbehaviour === undefined ? [message] : misbehave(misbehaviour, { fixture: fixtureOf(self, prng), to: receiver, message });
      for (const each of messages) transmit(self, receiver, each);
    }
  }

  /** O1 as seen from outside. */
  function checkRelease(self: number, message: DecryptionMessage): void {
    if (message.type !== "shares" && message.type !== "proofs") return;
    if (!released[self]?.has(message.blockHash)) faults.push(`${self} sent ${message.type} before release`);
  }

  function perform(self: number, effects: readonly DecryptionEffect[]): void {
    for (const effect of effects) {
      if (effect.type === "send") send(self, [effect.to], effect.message);
      if (effect.type === "broadcast")
        send(
          self,
          everybody.filter((each) => each !== self),
          effect.message,
        );
      if (effect.type === "proceed") at(nowMs, () => perform(self, (nodes[self] as Decryptions).proceed()));
      if (effect.type === "findSeeds") findSeedsLater(self, effect);
      if (effect.type === "penalize" && !byzantineValidators.has(self)) {
        if (byzantineValidators.has(effect.validator)) blamed.add(effect.validator);
        else faults.push(`${self} blames honest ${effect.validator} for ${effect.offence}`);
      }
    }
    const due = (nodes[self] as Decryptions).dueMs;
    if (due === undefined || due === timers[self]) return;
    timers[self] = due;
    at(due, () => perform(self, (nodes[self] as Decryptions).timer(nowMs)));
  }

  /** SP15: workers respond late and out of order, and are sometimes full. */
  function findSeedsLater(self: number, { blockHash, tasks }: Extract<DecryptionEffect, { type: "findSeeds" }>): void {
    const isFull = prng.below(5) === 0;
    const found = tasks.map((task) => ({ position: task.position, seed: isFull ? undefined : findSeed(tested.suite, task) }));
    at(nowMs + prng.below(60), () => perform(self, (nodes[self] as Decryptions).takeSeeds({ blockHash, found })));
  }

  const fixtureOf = (self: number, own: Prng): ByzantineFixture => ({ tested, keys, self, blocks, prng: own });

  for (const self of everybody) {
    if (silent.has(self)) continue;
    for (const [place, block] of blocks.entries()) {
      const { blockHash } = block;
      const node = nodes[self] as Decryptions;
      const holdMs = place * 20 + prng.below(30);
      const releaseMs = holdMs + prng.below(20);
      at(holdMs, () => perform(self, node.hold(block).effects));
      at(releaseMs, () => {
        released[self]?.add(blockHash);
        perform(self, node.release({ blockHash, secretShare: keys.secretShares[self] }));
      });
      at(releaseMs + prng.below(20), () => perform(self, node.finalize({ blockHash, nowMs, seedsWithinMs })));
    }
  }
  const isDone = (): boolean => honest.every((self) => blocks.every(({ blockHash }) => nodes[self]?.openingsOf(blockHash) !== undefined));
  while (events.length > 0 && nowMs < END_MS) {
    const next = takeFirst(events);
    nowMs = next.atMs;
    next.run();
    if (isDone()) break;
  }
  faults.push(...validate({ honest, nodes, blocks }));
  return { faults, blamed, nodes, blocks, endMs: nowMs };
}

function takeFirst(events: Event[]): Event {
  let first = 0;
  for (let each = 1; each < events.length; each++) {
    const [left, right] = [events[each] as Event, events[first] as Event];
    if (left.atMs < right.atMs || (left.atMs === right.atMs && left.order < right.order)) first = each;
  }
  const event = events[first] as Event;
  events[first] = events.at(-1) as Event;
  events.pop();
  return event;
}

/** Everything open, alike everywhere, and what the sealer put in. */
function validate(given: {
  readonly honest: readonly ValidatorIndex[];
  readonly nodes: readonly Decryptions[];
  readonly blocks: readonly HeldBlock[];
}): string[] {
  const faults: string[] = [];
  for (const self of given.honest) {
    for (const { blockHash, items, height } of given.blocks) {
      const results = given.nodes[self]?.resultsOf(blockHash);
      if (results === undefined) {
        faults.push(`block ${height} is not open at ${self}`);
        continue;
      }
      for (const [position, result] of results.entries()) {
        const { expected, kind } = items[position] as TestItem;
        if (JSON.stringify(result) !== JSON.stringify(expected))
          faults.push(`block ${height} position ${position} (${kind}) opens wrong at ${self}`);
      }
    }
  }
  return faults;
}

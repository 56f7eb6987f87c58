/** The simulated network computes the delays after which copies of a message are delivered. No copy is a drop, several are duplicates,
 *  and reordering follows from the delays. It applies the topology and the active faults. Each link and each fault has its own random
 *  stream, so removing one fault changes nothing elsewhere. */

import { assert, unreachable } from "../../types/assert.ts";
import type { Writable } from "../../types/writable.ts";
import { type FaultAction, type FaultNameIn, faultOf } from "../faults/index.ts";
import type { MessageKind, Topology } from "../scenario/manifest.ts";
import { isAmongKinds } from "../scenario/message_kinds.ts";
import { createStream, type Stream } from "../trace/streams.ts";
import { NetworkEffects } from "./network_effects.ts";

export type NetworkAction = FaultAction<FaultNameIn<"messages">>;

/** Blocked links and scripted messages are looked up. Any other fault shapes each message on its links, in `applyFault`. */
const LOOKED_UP = ["partition", "cut", "stall", "message"] as const;
type ShapingAction = Exclude<NetworkAction, { readonly type: (typeof LOOKED_UP)[number] }>;

export const isShaping = (action: FaultAction): action is ShapingAction =>
  faultOf(action).layer === "messages" && !LOOKED_UP.some((type) => type === action.type);

export interface Dispatch {
  readonly from: number;
  readonly to: number;
  readonly kind: MessageKind;
  readonly view: number;
  readonly nth: number;
  readonly bytes: number;
  /** The receiver is not running, so no fault can make a difference to this message. */
  readonly isUnheard?: boolean;
}

export interface SimulatedNetwork {
  /** Delays in microseconds, one for each copy. */
  delays(dispatch: Dispatch, nowUs: number): readonly number[];
  /** Whether a link fault affected the last message passed to `delays`. */
  readonly wasShaped: boolean;
  /** Whether `from` can reach `to`, given partitions, cuts and stalls. */
  isOpen(from: number, to: number): boolean;
  /** SIM11: how long it takes to open a connection between two nodes. */
  connectUs(from: number, to: number): number;
  begin(index: number, action: NetworkAction): void;
  end(index: number): void;
  /** EF2: the messages that this fault has dropped, held, delayed or duplicated so far. */
  effectsOf(index: number): number;
  /** From now on faults spare the links among these validators. */
  spare(validators: readonly number[]): void;
  /** Returns true if the link is stalled. `act` is then passed to the `onRelease` listener when the stall ends. */
  hold(from: number, to: number, act: () => void): boolean;
  readonly onRelease: (listener: (act: () => void) => void) => void;
}

/** Messages that one stalled link holds; more are lost, as a full socket buffer loses them. */
const HELD_MAX = 1_000;

interface Active {
  readonly index: number;
  readonly action: ShapingAction;
  readonly streams: Map<number, Stream>;
  /** Bandwidth: when the link is free again, by link. */
  readonly freeAtUs: Map<number, number>;
}

export function createSimulatedNetwork(options: {
  readonly seed: number;
  readonly count: number;
  readonly topology: Topology;
}): SimulatedNetwork {
  const { seed, count, topology } = options;
  const actions = new Map<number, NetworkAction>();
  /** Faults that are applied to every message. */
  const shaping: Active[] = [];
  const streams: (Stream | undefined)[] = [];
  const baseUs = baseDelays(topology, count);
  const blocked = new Uint16Array(count * count);
  const stalled = new Uint16Array(count * count);
  const spared = new Uint8Array(count * count);
  const named = new Map<string, { readonly index: number; readonly delaysMs: readonly number[] }>();
  const effects = new NetworkEffects(count);
  const held = new Map<number, (() => void)[]>();
  const listeners: ((act: () => void) => void)[] = [];

  function sampleBase(link: number, from: number, to: number): number {
    streams[link] ??= createStream(seed, `net/${from}/${to}`);
    const stream = streams[link] as Stream;
    const base = baseUs[link] as readonly [number, number];
    return base[0] + stream.below(base[1] - base[0] + 1);
  }

  function delays(dispatch: Dispatch, nowUs: number): readonly number[] {
    network.wasShaped = false;
    const { from, to } = dispatch;
    const link = from * count + to;
    const base = sampleBase(link, from, to);
    if (named.size > 0) {
      const fixed = named.get(nameOf(dispatch));
      if (fixed !== undefined) {
        effects.add(fixed.index);
        return fixed.delaysMs.map((ms) => Math.round(ms * 1_000));
      }
    }
    if (spared[link] === 1) return [base];
    const isHeard = dispatch.isUnheard !== true;
    if ((blocked[link] as number) > 0) {
      if (isHeard) effects.addOnLink("dropped", link);
      return [];
    }
    let copies: number[] = [base];
    for (const fault of shaping) {
      const before = copies;
      copies = applyFault(fault, { dispatch, link, copies, nowUs, seed });
      if (copies === before) continue;
      network.wasShaped = true;
      if (isHeard && (copies.length !== before.length || copies[0] !== before[0])) effects.add(fault.index);
    }
    return copies;
  }

  function change(index: number, action: NetworkAction, by: 1 | -1): void {
    if (action.type === "partition" || action.type === "cut" || action.type === "stall") {
      const counts = action.type === "stall" ? stalled : blocked;
      const links = linksOf(action, count);
      for (const link of links) counts[link] = (counts[link] as number) + by;
      if (by === 1) effects.watch(index, action.type === "stall" ? "held" : "dropped", links);
      else effects.settle(index);
    }
    if (action.type === "message") {
      const key = nameOf(action.message);
      if (by === 1) named.set(key, { index, delaysMs: action.delaysMs });
      else named.delete(key);
    }
  }

  function releaseOpen(): void {
    for (const [link, acts] of [...held]) {
      if ((stalled[link] as number) > 0 && spared[link] === 0) continue;
      held.delete(link);
      for (const act of acts) for (const listener of listeners) listener(act);
    }
  }

  const network: Writable<SimulatedNetwork> = {
    wasShaped: false,
    delays,
    isOpen: (from, to) =>
      spared[from * count + to] === 1 || ((blocked[from * count + to] as number) === 0 && (stalled[from * count + to] as number) === 0),
    connectUs(from, to) {
      if (topology.type === "uniform") return 0;
      return (topology.connectRoundTrips ?? 0) * (between(topology, from, to)[0] + between(topology, to, from)[0]);
    },
    begin(index, action) {
      actions.set(index, action);
      if (isShaping(action)) shaping.push({ index, action, streams: new Map(), freeAtUs: new Map() });
      change(index, action, 1);
    },
    end(index) {
      const action = actions.get(index);
      if (action === undefined) return;
      actions.delete(index);
      const position = shaping.findIndex((fault) => fault.index === index);
      if (position >= 0) shaping.splice(position, 1);
      change(index, action, -1);
      releaseOpen();
    },
    effectsOf: (index) => effects.of(index),
    spare(validators) {
      for (const from of validators) for (const to of validators) spared[from * count + to] = 1;
      releaseOpen();
    },
    hold(from, to, act) {
      const link = from * count + to;
      if ((stalled[link] as number) === 0 || spared[link] === 1) return false;
      effects.addOnLink("held", link);
      const acts = held.get(link) ?? [];
      held.set(link, acts);
      if (acts.length < HELD_MAX) acts.push(act);
      return true;
    },
    onRelease: (listener) => {
      listeners.push(listener);
    },
  };
  return network;
}

interface Step {
  readonly dispatch: Dispatch;
  readonly link: number;
  readonly copies: number[];
  readonly nowUs: number;
  readonly seed: number;
}

/** The delays of the message's copies under this fault. Returns `step.copies` itself if the fault does not apply. */
function applyFault(fault: Active, step: Step): number[] {
  const { action } = fault;
  const { dispatch, copies } = step;
  if (!action.from.includes(dispatch.from) || !action.to.includes(dispatch.to)) return copies;
  if ("kinds" in action && action.kinds.length > 0 && !isAmongKinds(action.kinds, dispatch.kind)) return copies;
  switch (action.type) {
    case "bandwidth":
      return throttled(action, fault, step);
    case "link":
      return troubled(action, streamOf(fault, step), copies);
    default:
      return unreachable(action);
  }
}

function streamOf({ index, streams }: Active, { dispatch, link, seed }: Step): Stream {
  const stream = streams.get(link) ?? createStream(seed, `fault/${index}/${dispatch.from}/${dispatch.to}`);
  streams.set(link, stream);
  return stream;
}

function throttled({ bytesPerSecond }: FaultAction<"bandwidth">, fault: Active, { dispatch, link, copies, nowUs }: Step): number[] {
  const freeAtUs = Math.max(nowUs, fault.freeAtUs.get(link) ?? 0) + Math.ceil((dispatch.bytes * 1_000_000) / bytesPerSecond);
  fault.freeAtUs.set(link, freeAtUs);
  return copies.map((delay) => delay + freeAtUs - nowUs);
}

function troubled(action: FaultAction<"link">, stream: Stream, copies: readonly number[]): number[] {
  const isLost = stream.chance(action.loss);
  const isDoubled = stream.chance(action.duplicate);
  const isReordered = stream.chance(action.reorder);
  const extraUs = Math.round((action.extraDelayMs[0] + stream.real() * (action.extraDelayMs[1] - action.extraDelayMs[0])) * 1_000);
  const laterUs = Math.round(stream.real() * action.reorderMs * 1_000);
  if (isLost) return [];
  const delayed = copies.map((delay) => delay + extraUs + (isReordered ? laterUs : 0));
  return isDoubled ? [...delayed, ...copies.map((delay) => delay + extraUs + laterUs)] : delayed;
}

/** One-way delay bounds in microseconds by link (from · count + to). */
function baseDelays(topology: Topology, count: number): readonly (readonly [number, number])[] {
  const bounds: (readonly [number, number])[] = [];
  for (let from = 0; from < count; from++) {
    for (let to = 0; to < count; to++) bounds.push(topology.type === "uniform" ? inUs(topology.delayMs) : between(topology, from, to));
  }
  return bounds;
}

/** Builders are assigned to the validators' regions round-robin. */
function between(topology: Extract<Topology, { type: "regions" }>, from: number, to: number): readonly [number, number] {
  const { regions, matrix, jitter } = topology;
  const row = matrix.regions.indexOf(regions[from % regions.length] ?? "");
  const column = matrix.regions.indexOf(regions[to % regions.length] ?? "");
  const roundTripMs = matrix.roundTripMs[row]?.[column];
  assert(roundTripMs !== undefined, "the scenario's regions stand in its matrix");
  return inUs([roundTripMs / 2, (roundTripMs / 2) * (1 + jitter)]);
}

const inUs = ([min, max]: readonly [number, number]): readonly [number, number] => [Math.round(min * 1_000), Math.round(max * 1_000)];

function linksOf(action: Extract<NetworkAction, { type: "partition" | "cut" | "stall" }>, count: number): readonly number[] {
  if (action.type !== "partition")
    return action.from.flatMap((from) => action.to.filter((to) => to !== from).map((to) => from * count + to));
  const reaches = reachability(action.groups, count);
  return [...reaches.keys()].filter((link) => reaches[link] === 0);
}

/** By link: 1 if the sender reaches the receiver under a partition into these groups. */
function reachability(groups: readonly (readonly number[])[], count: number): Uint8Array {
  const reaches = new Uint8Array(count * count);
  for (const group of groups) for (const from of group) for (const to of group) reaches[from * count + to] = 1;
  for (let node = 0; node < count; node++) reaches[node * count + node] = 1;
  return reaches;
}

const nameOf = ({
  from,
  to,
  kind,
  view,
  nth,
}: {
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly view: number;
  readonly nth: number;
}): string => `${from}>${to} ${kind} ${view} ${nth}`;

/** Runs the strategies of one Byzantine validator at the four hooks. Several strategies of one validator apply one after the other. */

import type { Durable, ReplicaStatus } from "../../engine/replica/interface.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { SignedVote, VotePayload } from "../../types/votes/vote.ts";
import type { ByzantineRole, MessageKind } from "../scenario/manifest.ts";
import { isStrategyFile, strategyNameOf } from "../scenario/strategies.ts";
import type { WireMessage } from "../trace/events.ts";
import { createStream } from "../trace/streams.ts";
import { countingEffects, type LinkLimits } from "./counting.ts";
import { STRATEGY_FACTORIES } from "./registry.ts";
import type { ByzantineContext, ByzantineSealing, KeygenCheat, Outgoing, Strategy, UnsignedProposal } from "./strategy.ts";
import { createFileStrategy, type FileParts } from "./strategy_files.ts";

export interface ByzantineMachine {
  ballots(payload: VotePayload): readonly VotePayload[];
  proposals(proposal: UnsignedProposal): readonly UnsignedProposal[];
  outgoing(
    message: WireMessage,
    route: { readonly to: ValidatorIndex; readonly kind: MessageKind; readonly view: number },
  ): readonly Outgoing[];
  incoming(message: WireMessage, from: ValidatorIndex): readonly WireMessage[];
  persisted(durable: Durable): Durable | undefined;
  submitted(transactions: readonly Uint8Array[]): void;
  viewEntered(view: number): void;
  started(): void;
  /** Returns undefined if the validator takes part in the DKG honestly. */
  keygenCheat(): KeygenCheat | undefined;
}

export interface ByzantineParts {
  readonly seed: number;
  readonly self: ValidatorIndex;
  readonly count: number;
  /** The roles of this validator. */
  readonly roles: readonly ByzantineRole[];
  readonly byzantineValidators: readonly ValidatorIndex[];
  readonly shared: Map<string, unknown>;
  readonly status: () => ReplicaStatus;
  readonly signVote: (payload: VotePayload) => SignedVote;
  readonly signProposal: (unsigned: Omit<Proposal, "signature">) => Proposal;
  readonly sealing: ByzantineSealing | undefined;
  readonly colluders: ByzantineContext["colluders"];
  readonly aggregate: (signatures: readonly Uint8Array[]) => Uint8Array | undefined;
  readonly send: ByzantineContext["send"];
  readonly links: LinkLimits;
  /** For the strategies of users' files, which the driver must have loaded. */
  readonly files: FileParts;
  readonly onAct: (strategy: string, view: number, what: string) => void;
  /** Called when a strategy first decides to act in a view. */
  readonly onActs: (strategy: string, view: number) => void;
  /** EF3: called with one of `roles` when its strategy has had so many more effects, in the unit of `unitOfStrategy`. */
  readonly onEffects?: (role: ByzantineRole, count: number) => void;
}

interface Role {
  readonly strategy: Strategy;
  readonly context: ByzantineContext;
}

export function createByzantineValidator(parts: ByzantineParts): ByzantineMachine {
  let isFast = false;
  const roles = parts.roles.map((role): Role => {
    const plain = { strategy: strategyOf(role, parts), context: contextOf(parts, role, () => isFast) };
    return { ...plain, strategy: countingEffects(plain, (count) => parts.onEffects?.(role, count), parts.links) };
  });

  /** Passes items through one hook of every strategy that has it. */
  function through<Item>(first: Item, hook: (role: Role, item: Item) => readonly Item[] | undefined): readonly Item[] {
    let items: readonly Item[] = [first];
    for (const role of roles) items = items.flatMap((item) => hook(role, item) ?? [item]);
    return items;
  }

  return {
    ballots(payload) {
      isFast ||= payload.kind === "fastVote";
      return through(payload, ({ strategy, context }, item) => strategy.beforeVote?.(item, context));
    },
    proposals: (proposal) => through(proposal, ({ strategy, context }, item) => strategy.beforeProposal?.(item, context)),
    outgoing: (message, route) =>
      through<Outgoing>({ message, delayMs: 0 }, ({ strategy, context }, item) =>
        strategy.onSend?.(item.message, route, context)?.map((each) => chained(item, each)),
      ),
    incoming(message, from) {
      isFast ||= message.type === "vote" && message.vote.ballot.kind === "fastVote";
      return through(message, ({ strategy, context }, item) => strategy.onReceive?.(item, from, context));
    },
    persisted(durable) {
      let kept: Durable | undefined = durable;
      for (const { strategy, context } of roles) {
        if (kept !== undefined && strategy.onPersist !== undefined) kept = strategy.onPersist(kept, context);
      }
      return kept;
    },
    keygenCheat() {
      const { sealing } = parts;
      if (sealing === undefined) return undefined;
      for (const { strategy, context } of roles) if (strategy.onKeygen !== undefined) return strategy.onKeygen(sealing.suite, context);
      return undefined;
    },
    submitted(transactions) {
      for (const { strategy, context } of roles) strategy.onSubmit?.(transactions, context);
    },
    started() {
      for (const { strategy } of roles) strategy.onStart?.();
    },
    viewEntered(view) {
      for (const { strategy, context } of roles) strategy.onView?.(view, context);
    },
  };
}

/** What a strategy has made of an earlier one's message. The earlier one has an effect only if its own message arrives. */
function chained(earlier: Outgoing, later: Outgoing): Outgoing {
  const first = later.message === earlier.message ? earlier.onDelivered : undefined;
  const second = later.onDelivered;
  const both = (): void => {
    first?.();
    second?.();
  };
  return { message: later.message, delayMs: earlier.delayMs + later.delayMs, onDelivered: first && second ? both : (first ?? second) };
}

const strategyOf = (role: ByzantineRole, { files }: ByzantineParts): Strategy =>
  isStrategyFile(role.strategy) ? createFileStrategy(role.strategy, files) : STRATEGY_FACTORIES[role.strategy](role);

/** Views whose decision is remembered. */
const DECISIONS_MAX = 4_096;

function contextOf(parts: ByzantineParts, role: ByzantineRole, isFast: () => boolean): ByzantineContext {
  const strategy = strategyNameOf(role.strategy);
  const name = `traitor/${role.validator}/${strategy}`;
  const decisions = createStream(parts.seed, `${name}/acts`);
  const decided = new Map<number, boolean>();
  const listed = role.views === undefined ? undefined : new Set(role.views);
  return {
    get self() {
      return parts.self;
    },
    get count() {
      return parts.count;
    },
    stream: createStream(parts.seed, name),
    get status() {
      return parts.status();
    },
    get isFast() {
      return isFast();
    },
    get byzantineValidators() {
      return parts.byzantineValidators;
    },
    shared: parts.shared,
    acts(view) {
      if (listed !== undefined) return listed.has(view);
      let does = decided.get(view);
      if (does === undefined) {
        does = decisions.chance(role.chance);
        if (decided.size >= DECISIONS_MAX) decided.clear();
        decided.set(view, does);
        if (does) parts.onActs(role.strategy, view);
      }
      return does;
    },
    note: (view, what) => parts.onAct(strategy, view, what),
    sealing: parts.sealing,
    colluders: parts.colluders,
    signVote: parts.signVote,
    signProposal: parts.signProposal,
    aggregate: parts.aggregate,
    send: parts.send,
  };
}

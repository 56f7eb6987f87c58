/** Runs a `defineStrategy` at the hooks of `strategy.ts`.
 *  EF5 Its actions take effect only in the views that the role's `chance` or `views` allow, so any such strategy replays and shrinks. */

import { ValidatorIndex } from "../../types/ids.ts";
import { DELAY_MS_MAX } from "../faults/fields.ts";
import type { WireMessage } from "../trace/events.ts";
import { type ActLedger, createActLedger } from "./act_ledger.ts";
import type { ProposalMessage, ReceiveContext, SendContext, StrategyDefinition, StrategyMessage, Vote, VoteMessage } from "./definition.ts";
import { messageViewOf, payloadOf, wholeNumber, wireOf } from "./message_views.ts";
import type { ByzantineContext, Outgoing, Strategy } from "./strategy.ts";
import { laterBy } from "./variants.ts";
import { honestOf, othersOf, unchanged } from "./vote_payloads.ts";

export interface DefinedOptions {
  /** The further messages that it may send while its validator is in one view. */
  readonly sendsPerViewMax: number;
  /** Gets what the definition has thrown. The message then passes unchanged. */
  readonly onThrow: (error: unknown, hook: string) => void;
  /** Called when the context is used outside a hook. Its actions then do nothing. */
  readonly onLateUse: (error: TypeError) => void;
}

export type DefinedStrategy = Required<Pick<Strategy, "beforeVote" | "onSend" | "onReceive" | "onView">>;

/** A throw is our own bug, and the schema of a scenario bounds what these send. */
const BUILT_IN: DefinedOptions = {
  sendsPerViewMax: Number.POSITIVE_INFINITY,
  onThrow(error) {
    throw error;
  },
  onLateUse(error) {
    throw error;
  },
};

const CONFLICTS_MAX = 128;

/** One call of a hook, and what it has decided so far. */
interface Call {
  readonly hook: "onSend" | "onReceive" | "onView";
  readonly context: ByzantineContext;
  /** Undefined in `onView`. */
  readonly message: StrategyMessage | undefined;
  /** The recipient or the sender. */
  readonly peer: number | undefined;
  /** The view that decides whether it acts. */
  view: number;
  isDropped: boolean;
  delayMs: number;
  /** Further messages to the recipient. Later strategies of the validator see them. */
  readonly added: Outgoing[];
  readonly descriptions: string[];
  hasNote: boolean;
}

export function createDefined(definition: StrategyDefinition, options = BUILT_IN): DefinedStrategy {
  const signed = createActLedger();
  const context = new HookContext(definition, { ...options, signed });
  const { onSend, onReceive, onView } = definition;
  return {
    beforeVote: signed.passVote,
    onSend(wire, { to }, own) {
      if (onSend === undefined) return unchanged(wire);
      const message = messageViewOf(wire, own.status.view);
      const call = context.run({ hook: "onSend", context: own, message, peer: to, view: message.view }, () => onSend(message, context));
      if (call === undefined) return unchanged(wire);
      return call.isDropped ? call.added : [{ message: wire, delayMs: call.delayMs }, ...call.added];
    },
    onReceive(wire, from, own) {
      if (onReceive === undefined) return signed.concealed(wire, own);
      const message = messageViewOf(wire, own.status.view);
      const given = { hook: "onReceive", context: own, message, peer: from, view: message.view } as const;
      return context.run(given, () => onReceive(message, context))?.isDropped === true ? [] : signed.concealed(wire, own);
    },
    onView(view, own) {
      context.sendsLeft = options.sendsPerViewMax;
      if (onView === undefined) return;
      context.run({ hook: "onView", context: own, message: undefined, peer: undefined, view }, () => onView(view, context));
    },
  };
}

/** Its actions are arrow functions, since hooks destructure it. */
class HookContext implements SendContext, ReceiveContext {
  sendsLeft: number;
  readonly #definition: StrategyDefinition;
  readonly #parts: DefinedOptions & { readonly signed: ActLedger };
  #current: Call | undefined;
  #latest: Call | undefined;
  #memory: { readonly value: unknown } | undefined;

  constructor(definition: StrategyDefinition, parts: DefinedOptions & { readonly signed: ActLedger }) {
    this.#definition = definition;
    this.#parts = parts;
    this.sendsLeft = parts.sendsPerViewMax;
  }

  /** Undefined if the hook threw. */
  run({ hook, context, message, peer, view }: Pick<Call, "hook" | "context" | "message" | "peer" | "view">, act: () => void) {
    const call: Call = { hook, context, message, peer, view, isDropped: false, delayMs: 0, added: [], descriptions: [], hasNote: false };
    this.#current = this.#latest = call;
    try {
      act();
    } catch (error) {
      return void this.#parts.onThrow(error, hook);
    } finally {
      this.#current = undefined;
    }
    const [first, ...more] = call.hasNote ? [] : call.descriptions;
    if (first !== undefined) context.note(call.view, more.length > 2 ? `${first}, and ${more.length} more` : [first, ...more].join(", "));
    return call;
  }

  get self(): number {
    return this.#call.context.self;
  }
  get others(): readonly number[] {
    return othersOf(this.#call.context);
  }
  get honest(): readonly number[] {
    return honestOf(this.#call.context);
  }
  get view(): number {
    return this.#call.context.status.view;
  }
  get leader(): number {
    return this.#call.context.status.leader;
  }
  get deltaMs(): number {
    return this.#call.context.status.deltaMs;
  }
  get proposalWaitMs(): number {
    return this.#call.context.status.proposalWaitMs;
  }
  get random(): ByzantineContext["stream"] {
    return this.#call.context.stream;
  }
  get memory(): unknown {
    this.#memory ??= { value: this.#definition.memory?.() };
    return this.#memory.value;
  }
  get to(): number {
    return this.#callIn("to", "onSend").peer as number;
  }
  get from(): number {
    return this.#callIn("from", "onReceive").peer as number;
  }

  readonly acts = (view = this.#call.view): boolean => {
    this.#call.view = wholeNumber(view, { name: "a view", min: 0, max: Number.MAX_SAFE_INTEGER });
    return this.#call.context.acts(view);
  };

  readonly note = (text: string): void => {
    const call = this.#call;
    call.hasNote = true;
    if (this.acts()) call.context.note(call.view, String(text));
  };

  readonly drop = (): void => {
    const call = this.#callIn("drop", "onSend", "onReceive");
    if (!this.acts()) return;
    call.isDropped = true;
    call.descriptions.push(`drops the ${call.message?.kind} ${call.hook === "onSend" ? "to" : "from"} ${call.peer}`);
  };

  readonly delay = (ms: number): void => {
    const call = this.#callIn("delay", "onSend");
    const delayMs = delayOf(ms);
    if (delayMs === 0 || !this.acts()) return;
    call.delayMs = delayMs;
    call.descriptions.push(`delays the ${call.message?.kind} to ${call.peer} by ${delayMs} ms`);
  };

  readonly send = (to: number, message: StrategyMessage, ms = 0): void => {
    const { hook, context, peer, added, descriptions } = this.#call;
    const outgoing = { message: wireOf(message), delayMs: delayOf(ms) };
    // The peer may be a builder or a full node, whose numbers follow those of the validators.
    if (peer === undefined || to !== peer) wholeNumber(to, { name: "the recipient", min: 0, max: context.count - 1 });
    if (--this.sendsLeft < 0)
      throw new RangeError(`it has sent ${this.#parts.sendsPerViewMax} messages in one view; look for a loop, or an echo of an echo`);
    if (to === context.self || !this.acts()) return;
    descriptions.push(`sends ${to} a ${message.kind}${"block" in message ? ` for ${message.block.slice(0, 8)}` : ""}`);
    if (hook === "onSend" && to === peer) added.push(outgoing);
    else context.send(ValidatorIndex.of(to), outgoing.message, outgoing.delayMs);
  };

  readonly signVote = (vote: Vote): VoteMessage => {
    const { context } = this.#call;
    const payload = payloadOf(vote, context.status.epoch);
    return this.#viewOf(this.#parts.signed.sign(payload, context)) as VoteMessage;
  };

  readonly signConflictingProposal = (proposal: ProposalMessage, nth = 1): ProposalMessage => {
    const { context } = this.#call;
    const wire = wireOf(proposal);
    if (wire.type !== "proposal" || wire.proposal.header.proposer !== context.self)
      throw new TypeError("signConflictingProposal takes a proposal whose proposer is self, since a strategy has only its own key");
    const unsigned = laterBy(wire.proposal, wholeNumber(nth, { name: "nth", min: 1, max: CONFLICTS_MAX }));
    return this.#viewOf({ type: "proposal", proposal: context.signProposal(unsigned) }) as ProposalMessage;
  };

  #viewOf(wire: WireMessage): StrategyMessage {
    return messageViewOf(wire, this.view);
  }

  get #call(): Call {
    if (this.#current !== undefined) return this.#current;
    this.#parts.onLateUse(new TypeError("a strategy's context works only until its hook returns; send takes a delay"));
    // Only a hook hands the context out, so there has been a call.
    const latest = this.#latest as Call;
    return { ...latest, context: Object.create(latest.context, { acts: { value: () => false } }) };
  }

  #callIn(name: string, ...hooks: readonly Call["hook"][]): Call {
    const call = this.#call;
    if (call === this.#current && !hooks.includes(call.hook)) throw new TypeError(`${name} exists only in ${hooks.join(" and ")}`);
    return call;
  }
}

/** Rounds, since a delay is often a share of Δ. */
const delayOf = (ms: number): number =>
  wholeNumber(typeof ms === "number" ? Math.round(ms) : ms, { name: "a delay in ms", min: 0, max: DELAY_MS_MAX });

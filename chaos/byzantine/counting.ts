/** EF3 Counts the effects of any strategy, by comparing what each of its hooks returns with what the honest replica gave it. The strategy
 *  takes no part in this, so one that has nothing to act on counts 0, and so does one that no node can notice. */

import { isDeepStrictEqual } from "node:util";
import { ValidatorIndex } from "../../types/ids.ts";
import type { SealingBackend } from "../../types/sealing/sealing.ts";
import type { WireMessage } from "../trace/events.ts";
import type { ByzantineContext, KeygenCheat, Outgoing, Strategy } from "./strategy.ts";

type Count = (effects: number) => void;

/** What a driver's links make of a strategy's wishes. A wish that they ignore is no effect. */
export interface LinkLimits {
  /** What is really sent when a strategy wants `wanted` in place of `honest`. */
  sentFor(wanted: readonly Outgoing[], honest: WireMessage): readonly Outgoing[];
  /** Whether a strategy can send this message by itself. */
  canSend(message: WireMessage): boolean;
  /** Whether a message that is sent now can reach this node. */
  reaches(to: ValidatorIndex): boolean;
}

/** Returns the strategy with the same behaviour. From now on, each `send` of the context counts too. */
export function countingEffects(
  { strategy, context }: { readonly strategy: Strategy; readonly context: ByzantineContext },
  onEffects: Count,
  links: LinkLimits,
): Strategy {
  const { beforeVote, beforeProposal, onSend, onReceive, onPersist, onKeygen } = strategy;
  const countAlways: Count = (effects) => effects > 0 && onEffects(effects);
  const reachesAnybody = (): boolean =>
    Array.from({ length: context.count }, (_, to) => ValidatorIndex.of(to)).some((to) => to !== context.self && links.reaches(to));
  // What a validator signs is broadcast at once.
  const countSigned = <Item>(results: readonly Item[], honest: Item): void => {
    const effects = departures(results, honest);
    if (effects > 0 && reachesAnybody()) onEffects(effects);
  };
  const proposals = beforeProposal && counted(beforeProposal, countSigned);
  if (strategy.countsProposals === true) return { ...strategy, ...(proposals && { beforeProposal: proposals }) };
  const { send } = context;
  context.send = (to, message, delayMs) => send(to, message, delayMs, links.canSend(message) ? countingOnce(onEffects) : undefined);
  return {
    ...strategy,
    ...(proposals && { beforeProposal: proposals }),
    ...(beforeVote && { beforeVote: counted(beforeVote, countSigned) }),
    ...(onSend && {
      onSend(honest, route, own) {
        const sent = links.sentFor(onSend(honest, route, own), honest);
        const original = originalAmong(sent, honest);
        const isHeldBack = sent.length === 0 || (original !== undefined && original.delayMs > 0);
        if (isHeldBack && links.reaches(route.to)) onEffects(1);
        const at = original === undefined ? -1 : sent.indexOf(original);
        return sent.map((each, index) => (index === at ? each : { ...each, onDelivered: countingOnce(onEffects) }));
      },
    }),
    // A strategy also edits incoming messages to keep its replica running, which nobody else can notice.
    ...(onReceive && { onReceive: counted(onReceive, (results) => countAlways(results.length === 0 ? 1 : 0)) }),
    ...(onPersist && { onPersist: counted(onPersist, (result, durable) => countAlways(departures([result], durable))) }),
    ...(onKeygen && { onKeygen: (suite, own) => countingCheat(onKeygen(suite, own), suite, onEffects) }),
  };
}

const counted =
  <Given, Rest extends unknown[], Result>(hook: (given: Given, ...rest: Rest) => Result, note: (result: Result, given: Given) => void) =>
  (given: Given, ...rest: Rest): Result => {
    const result = hook(given, ...rest);
    note(result, given);
    return result;
  };

/** The network may deliver a message twice. */
function countingOnce(count: Count): () => void {
  let isCounted = false;
  return () => {
    if (!isCounted) count(1);
    isCounted = true;
  };
}

/** The earliest copy of the honest message. */
function originalAmong(sent: readonly Outgoing[], honest: WireMessage): Outgoing | undefined {
  const earliestFirst = sent.length > 1 ? sent.toSorted((left, right) => left.delayMs - right.delayMs) : sent;
  return earliestFirst.find(({ message }) => message === honest || isDeepStrictEqual(message, honest));
}

/** The results beside the honest one, or 1 if there is none at all. */
function departures<Item>(results: readonly Item[], honest: Item): number {
  if (results.length === 0) return 1;
  const hasHonest = results.includes(honest) || results.some((result) => isDeepStrictEqual(result, honest));
  return results.length - (hasHonest ? 1 : 0);
}

/** Counts each deal and each response that replaced code has made, and each phase of silence. */
function countingCheat({ suite, isSilent }: KeygenCheat, honest: SealingBackend, count: Count): KeygenCheat {
  const silences = new Set<string>();
  return {
    suite: {
      ...suite,
      ...(suite.deal !== honest.deal && { deal: counted(suite.deal, () => count(1)) }),
      ...(suite.receiveShare !== honest.receiveShare && { receiveShare: counted(suite.receiveShare, () => count(1)) }),
    },
    isSilent: counted(isSilent, (isSo, phase) => {
      if (!isSo || silences.has(phase)) return;
      silences.add(phase);
      count(1);
    }),
  };
}

/** LG15: says what a dialog's steps will change. The sentences are made from the steps that are signed, so none can be left out. It is
 *  pure. */

import type { MarketInfo } from "../../../../client/catalog.ts";
import { priceText, sizeText } from "../../../../client/dashboard/units.ts";
import { exitsOf, resizedLotsOf } from "../../client/exits.ts";
import { placedOfOrder, placedOfTrigger, type Terms } from "../../client/order_terms.ts";
import type { Step } from "../tasks.ts";
import { lateStopTextOf } from "./checks.ts";
import { type Own, positionOf } from "./own.ts";

export interface Effects {
  readonly changes: readonly string[];
  readonly warning: string | undefined;
}

export function effectsOf(market: MarketInfo, steps: readonly Step[], own: Own): Effects {
  const position = positionOf(own, market.market);
  const warnings = steps.flatMap(placedBy).map(({ side, trigger }) => {
    const isClosing = position !== undefined && side === (position.size > 0 ? "sell" : "buy");
    return isClosing && trigger?.kind === "stop"
      ? lateStopTextOf(market, { side, ticks: trigger.price }, position.liquidationPrice)
      : undefined;
  });
  return { changes: steps.flatMap((step) => changesOf(market, step, own)), warning: warnings.find(Boolean) };
}

function placedBy(step: Step): readonly Terms[] {
  if (step.type === "placeTrigger") return [placedOfTrigger(step.trigger, 0)];
  return step.type === "amend" ? [step.change.next] : [];
}

function changesOf(market: MarketInfo, step: Step, own: Own): readonly string[] {
  const named = (terms: Terms): string => `${kindOf(terms)} ${termsText(market, terms)}`;
  switch (step.type) {
    case "place":
      return [`Places the ${named(placedOfOrder(step.order, 0))}.`];
    case "placeTrigger":
      return [`Places a ${named(placedOfTrigger(step.trigger, 0))}.`];
    case "cancelTrigger": {
      const old = own.health?.triggers.find(({ id }) => id === step.trigger.id);
      return [`Cancels the ${old === undefined ? "trigger" : named(placedOfTrigger(old, 0))}.`];
    }
    case "cancel":
      return [`Cancels the order ${step.order.id}.`];
    case "cancelAll":
      return ["Cancels all orders."];
    case "amend": {
      const { old, next } = step.change;
      const exits = old.trigger === undefined ? exitsOf(old, step.account.triggers) : [];
      const resized = exits.flatMap((exit) => {
        const size = resizedLotsOf(exit, old, next.size);
        return size === exit.size ? [] : `Changes its ${named(placedOfTrigger(exit, 0))} to ${sizeText(market, size)}.`;
      });
      return [`Changes the ${named(old)} to one ${termsText(market, next)}.`, ...resized];
    }
    default:
      return step satisfies never;
  }
}

const kindOf = ({ trigger }: Terms): string => (trigger === undefined ? "order" : trigger.kind === "stop" ? "stop" : "take profit");

const termsText = (market: MarketInfo, { size, price, trigger, followsPosition }: Terms): string =>
  `for ${followsPosition ? "the whole position" : sizeText(market, size)} at ${priceText(market, trigger?.price ?? price)}`;

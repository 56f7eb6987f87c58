/** The events of the bridges module, decoded. */

import type { Values } from "../../../types/modules/declaration.ts";
import type { ModuleEvent } from "../../../types/modules/event.ts";
import { bridges } from "../api.ts";

type Events = typeof bridges.events;

export type BridgeEvent = { readonly transaction: string | undefined } & {
  [Name in keyof Events]: { readonly name: Name } & Values<Events[Name]["fields"]>;
}[keyof Events];

const LAYOUTS = Object.values(bridges.events);

export const eventsOf = (events: readonly ModuleEvent[] = []): readonly BridgeEvent[] =>
  events.flatMap(({ module, event, payload, transaction }) => {
    const layout = module === bridges.id ? LAYOUTS[event] : undefined;
    return layout === undefined ? [] : [{ name: layout.name, transaction, ...layout.decode(payload, 0) } as BridgeEvent];
  });

/** What the model says of the same event. Undefined for those that it does not predict. */
export function describeEvent(event: BridgeEvent): string | undefined {
  switch (event.name) {
    case "sent":
      return `sent ${event.packet}: ${event.kind} of ${event.amount} to ${event.to}`;
    case "received":
      return `received ${event.packet}: ${event.result}, ${event.amount} to ${event.to}`;
    case "settled":
      return `settled ${event.packet}: ${event.result}`;
    case "claimOpened":
    case "claimPaid":
      return `${event.name} ${event.claim}: ${event.amount} to ${event.to}`;
    case "advanced":
      return `advanced to ${event.epoch}`;
    case "frozen":
      return "frozen";
    default:
      return undefined;
  }
}

/** The events of the bridges module, decoded. */

import { type SourcedEventOf, sourcedEventsOf } from "../../../../chaos/modules/reading.ts";
import type { ModuleEvent } from "../../../../types/modules/event.ts";
import { bridges } from "../api.ts";

export type BridgeEvent = SourcedEventOf<typeof bridges>;

export const eventsOf = (events?: readonly ModuleEvent[]): readonly BridgeEvent[] => sourcedEventsOf(bridges, events);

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

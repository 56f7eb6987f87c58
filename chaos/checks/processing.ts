/** Tracks when a validator must have processed a message, and what it knows to be final by then. A message that arrives during a write
 *  waits for that write, and its results are in the write after the next turn. So three writes after delivery, the message is processed,
 *  its durable part is on disk and its effects are performed. */

import type { TraceEvent, TraceEventType } from "../trace/events.ts";
import type { Quorum } from "./quorum.ts";

export interface Processing {
  observe(event: TraceEvent): void;
  /** Writes of this validator so far. */
  saves(validator: number): number;
  /** The last view that the validator entered since it started; 0 while it is down, and for observers. */
  view(validator: number): number;
  /** View of the highest CC or FC that the validator has shown or saved. */
  finalView(validator: number): number;
  /** So many messages arrived since the validator's last write that its queue may have dropped some. */
  isCrowded(validator: number): boolean;
}

export const PROCESSING_EVENTS: readonly TraceEventType[] = [
  "started",
  "stopped",
  "halted",
  "enteredView",
  "saved",
  "certificate",
  "delivered",
];

/** Writes after which a message has surely been dealt with. */
export const SAVES_UNTIL_DONE = 3;
/** Well below what a queue holds of peers' messages. */
const WAITING_MAX = 2_048;

interface Progress {
  saves: number;
  view: number;
  finalView: number;
  isSigning: boolean;
  waiting: number;
}

export function createProcessing({ count, provesFinality }: Quorum): Processing {
  const all = Array.from({ length: count }, (): Progress => ({ saves: 0, view: 0, finalView: 0, isSigning: true, waiting: 0 }));
  const of = (validator: number): Progress => all[validator] as Progress;

  function onSaved(own: Progress, finalView: number): void {
    own.saves++;
    own.waiting = 0;
    own.finalView = Math.max(own.finalView, finalView);
  }

  return {
    observe(event) {
      switch (event.type) {
        case "started":
          of(event.validator).view = of(event.validator).waiting = 0;
          of(event.validator).isSigning = event.isSigning;
          return;
        case "stopped":
        case "halted":
          of(event.validator).view = 0;
          return;
        case "enteredView":
          if (of(event.validator).isSigning) of(event.validator).view = event.view;
          return;
        case "certificate": {
          const { view } = event.certificate.ballot;
          const own = of(event.validator);
          if (provesFinality(event.certificate)) own.finalView = Math.max(own.finalView, view);
          return;
        }
        case "saved":
          return onSaved(of(event.validator), event.durable.finality.at(-1)?.view ?? 0);
        case "delivered":
          of(event.to).waiting++;
          return;
        default:
          return;
      }
    },
    saves: (validator) => of(validator).saves,
    view: (validator) => of(validator).view,
    finalView: (validator) => of(validator).finalView,
    isCrowded: (validator) => of(validator).waiting > WAITING_MAX,
  };
}

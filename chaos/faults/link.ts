/** Delay, drop, duplicate and reorder in one fault. Those four faults have this one's action. */

import { joined, namesOf } from "../report/words.ts";
import type { MessageKind } from "../scenario/message_kinds.ts";
import { declareFault } from "./define.ts";
import { chance, DELAY_MS_MAX, type Direction, duration, durationRange, messages, withDefault } from "./fields.ts";
import type { Named } from "./roles.ts";
import { compactLink, linkLabel } from "./texts.ts";

export interface LinkAction extends Direction {
  readonly type: "link";
  /** Empty: all kinds. */
  readonly kinds: readonly MessageKind[];
  readonly loss: number;
  readonly duplicate: number;
  /** Chance that a message takes up to `reorderMs` longer, so that later ones overtake it. */
  readonly reorder: number;
  readonly reorderMs: number;
  readonly extraDelayMs: readonly [number, number];
}

export const link = declareFault({
  name: "link",
  about: "Delay, drop, duplicate and reorder in one fault.",
  fields: {
    ...messages,
    loss: withDefault(chance, 0),
    duplicate: withDefault(chance, 0),
    reorder: withDefault(chance, 0),
    reorderMs: withDefault(duration(DELAY_MS_MAX), 0),
    extraDelayMs: withDefault(durationRange(DELAY_MS_MAX), [0, 0]),
  },
  unit: "messages affected",
  toAction: ({ from, to, kinds, ...trouble }): LinkAction => linkAction({ from, to, kinds }, trouble),
  ...linkFacts("link"),
});

export function linkAction({ from, to, kinds }: Pick<LinkAction, "from" | "to" | "kinds">, trouble: Partial<LinkAction>): LinkAction {
  return { type: "link", from, to, kinds, loss: 0, duplicate: 0, reorder: 0, reorderMs: 0, extraDelayMs: [0, 0], ...trouble };
}

/** Whether the action does what this fault does, and nothing else. */
export function hasOnly(
  { loss, duplicate, reorder, reorderMs, extraDelayMs }: LinkAction,
  name: "delay" | "drop" | "duplicate" | "reorder",
): boolean {
  const has = { delay: extraDelayMs[1] > 0, drop: loss > 0, duplicate: duplicate > 0, reorder: reorder > 0 || reorderMs > 0 };
  return has[name] && Object.values(has).filter(Boolean).length === 1;
}

/** The part of the declaration that all faults with a `LinkAction` share. */
export function linkFacts(name: string) {
  return {
    layer: "messages",
    duration: "lasting",
    isHarmless: ({ loss, duplicate, reorder, extraDelayMs }: LinkAction) => loss + duplicate + reorder + extraDelayMs[1] === 0,
    describe,
    label: (action: LinkAction) => `${name} ${linkLabel(action)}${action.kinds.length === 0 ? "" : ` (${action.kinds.join(", ")})`}`,
    compact,
  } as const;
}

function describe({ from, to, kinds, loss, duplicate, reorder, reorderMs, extraDelayMs }: Named<LinkAction>): string {
  const percent = (share: number): string => `${Math.round(share * 1_000) / 10} %`;
  const harms: string[] = [];
  if (loss > 0) harms.push(`${percent(loss)} are lost`);
  if (duplicate > 0) harms.push(`${percent(duplicate)} arrive twice`);
  if (reorder > 0) harms.push(`${percent(reorder)} come up to ${reorderMs} ms late`);
  if (extraDelayMs[1] > 0) harms.push(`all take ${extraDelayMs[0]} to ${extraDelayMs[1]} ms longer`);
  const subject = kinds.length === 0 ? "messages" : joined(kinds);
  return `${subject} from ${namesOf(from)} to ${namesOf(to)}: ${harms.length === 0 ? "nothing" : joined(harms)}`;
}

function compact(action: Named<LinkAction>): string {
  const { kinds, loss, duplicate, reorder, reorderMs, extraDelayMs } = action;
  const parts = [`loss:${loss}`, `duplicate:${duplicate}`, `reorder:${reorder}:${reorderMs}ms`, `extra:${extraDelayMs.join("-")}ms`];
  return `link(${compactLink(action)},${kinds.join("/") || "all"},${parts.join(",")})`;
}

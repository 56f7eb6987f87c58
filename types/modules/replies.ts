/** RE1: a reply is the attachment of an event that holds its hash. So the module's event history proves it, and no table stores it. */

import { t } from "../schema/index.ts";
import type { ModuleApi } from "./declaration.ts";
import type { ModuleEvent } from "./event.ts";
import { createLayout } from "./layout.ts";

export const REPLY_BYTES_MAX = 256 * 1024;
export const REPLY_EVENT = "sealstoneReply";
/** `slot` is the first slot of the operation in its transaction. The event's number is that of `replyEventOf`. */
export const REPLY_LAYOUT = createLayout(REPLY_EVENT, 0, { slot: t.u16, operation: t.u8, hash: t.hash });

/** The number of the event, which is the same in all versions that have it. Undefined if no version so far has declared a reply. */
export const replyEventOf = ({ events }: Pick<ModuleApi, "events">): number | undefined => events[REPLY_EVENT]?.number;

export const isReply = (api: Pick<ModuleApi, "id" | "events">, { module, event }: ModuleEvent): boolean =>
  module === api.id && event === replyEventOf(api);

/** The events that the application's author has declared. */
export const ownEventsOf = ({ events }: Pick<ModuleApi, "events">): ModuleApi["events"][string][] =>
  Object.values(events).filter(({ name }) => name !== REPLY_EVENT);

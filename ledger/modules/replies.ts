/** The replies of an application's operations (RE1, RE2): their declaration, and `reply` of a handler's context. Loads in browsers. */

import { sha256 } from "../../crypto/application_hash.ts";
import type { Fields, ModuleApi, Named, Values } from "../../types/modules/declaration.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import type { ModuleEvent } from "../../types/modules/event.ts";
import { FIELDS_MAX } from "../../types/modules/limits.ts";
import { writeOutput } from "../../types/modules/output.ts";
import { isReply, REPLY_BYTES_MAX, REPLY_EVENT, REPLY_LAYOUT, replyEventOf } from "../../types/modules/replies.ts";
import { meantHint } from "../../types/near.ts";
import { type Shape, t } from "../../types/schema/index.ts";
import { decodeUtf8, encodeUtf8 } from "../../types/schema/utf8.ts";
import type { ModuleContext } from "./context.ts";

const BYTES_PER_WORK = 32;

type Reply = (value: unknown) => void;

/** The events of a declaration that has these replies. An upgrade must keep the numbers of events (UP18), so the event of replies begins
 *  behind the others, and then stays where it is. */
export function withReplyEvent(
  events: Named<Fields> = {},
  { replies = {}, previous }: { readonly replies: Named<Shape> | undefined; readonly previous: ModuleApi | undefined },
): Named<Fields> {
  const own = Object.entries(events);
  const number = (previous && replyEventOf(previous)) ?? (Object.keys(replies).length === 0 ? undefined : own.length);
  return number === undefined ? events : Object.fromEntries(own.toSpliced(number, 0, [REPLY_EVENT, REPLY_LAYOUT.fields]));
}

export function findReplyMistakes({
  replies = {},
  operations,
  events,
}: Readonly<Partial<Record<"replies" | "operations" | "events", unknown>>>): string[] {
  if (isRecord(events) && Object.hasOwn(events, REPLY_EVENT)) return [`events.${REPLY_EVENT}: replies use this name; choose another`];
  if (!isRecord(replies)) return ["replies: expected an object whose keys are names of operations"];
  const names = isRecord(operations) ? Object.keys(operations) : [];
  const isSchema = (value: unknown): boolean => isRecord(value) && typeof value.match === "function";
  return Object.entries(replies).flatMap(([name, shape]) => {
    if (!names.includes(name)) return [`replies.${name}: is none of the operations${meantHint(name, names)}`];
    const isShape = isRecord(shape) && Object.keys(shape).length <= FIELDS_MAX && Object.values(shape).every(isSchema);
    return isShape ? [] : [`replies.${name}: expected an object of at most ${FIELDS_MAX} types, such as { id: t.u64, note: t.string }`];
  });
}

/** Gives an operation's handler its `reply`. `shape` is undefined if the operation declares none. */
export function replying<Input, Result>(
  { api, emit, sender, work }: ModuleContext,
  { name, shape }: { readonly name: string; readonly shape: Shape | undefined },
  handler: (input: Input, reply: Reply) => Result,
): (input: Input) => Result {
  if (shape === undefined) {
    const refuse: Reply = () => {
      throw new TypeError(`${api.name}.${name} has no reply; declare one, as in replies: { ${name}: { id: t.u64 } }`);
    };
    return (input) => handler(input, refuse);
  }
  const operation = api.operations[name]?.number;
  return (input) => {
    let json: Uint8Array | undefined;
    const result = handler(input, (value) => {
      if (json !== undefined) throw new TypeError(`${api.name}.${name} has replied already`);
      if (!isRecord(value)) throw new TypeError(`the reply of ${api.name}.${name} must be an object`);
      const bytes = encodeUtf8(JSON.stringify(writeOutput(shape, value as Values)));
      work.charge(Math.ceil(bytes.length / BYTES_PER_WORK));
      if (bytes.length > REPLY_BYTES_MAX) throw new TypeError(`a reply has at most ${REPLY_BYTES_MAX} bytes as JSON, not ${bytes.length}`);
      json = bytes;
    });
    if (result !== "ok") return result;
    // RE2: a client that sees "ok" then knows that a reply exists, so no node can hide it.
    if (json === undefined) throw new TypeError(`${api.name}.${name} declares a reply, so it must call reply(…) before it returns "ok"`);
    // A program's call has slots of its own, which a client would take for those of the transaction.
    if (sender.isInCall !== true) emit[REPLY_EVENT]?.({ slot: sender.slot, operation, hash: sha256(json) }, json);
    return result;
  };
}

/** The reply that an event of the ledger carries, if it is one. */
export function replyIn(api: ModuleApi, event: ModuleEvent): Values | undefined {
  if (!isReply(api, event)) return undefined;
  const name = Object.keys(api.operations)[REPLY_LAYOUT.decode(event.payload, 0)?.operation as number] as string;
  return t.object(api.replies?.[name] ?? {}).read(JSON.parse(decodeUtf8(event.attachment as Uint8Array) as string));
}

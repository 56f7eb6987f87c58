/** CL87: appends payloads in packs. It sends the same pack until a block proves it, and makes a new one only if blocks prove that the
 *  first can never count. */

import type { BlockHeader } from "../../types/blocks/block.ts";
import { Height } from "../../types/ids.ts";
import { createJoiner } from "../joiner.ts";
import { inputError, show } from "../modules/errors.ts";
import { atTurnEnd } from "../submissions.ts";
import { type Appended, type RawLog, RawLogError } from "./interface.ts";
import { LATE, type Limits, type LogNode, type LogNodes, type LogSettings } from "./nodes.ts";
import { finishPack, hashOf, isAlive, joinDrafts, LENGTH_BYTES, PACK_SPACE, PackDrafter } from "./pack.ts";
import { createPlace, type HashedPack, type Place } from "./placing.ts";

/** The calls of `append` in one turn of the event loop, as far as they fit a pack. They are joined as one and share their promise, since
 *  objects for each payload would cost more than its bytes. */
interface Calls {
  readonly size: number;
  readonly draft: Uint8Array;
  readonly calledMs: number;
}

interface SentPack extends HashedPack {
  readonly afterMs: number;
  readonly madeMs: number;
  /** It is proven to be in no block up to this one. */
  absentUpTo: Height;
}

interface Writer {
  readonly nodes: LogNodes;
  readonly settings: LogSettings;
  readonly places: WeakMap<LogNode, Place>;
  /** A final block, and a local time at which it was not yet old. */
  recent: { readonly header: BlockHeader; readonly atMs: number } | undefined;
}

const PAYLOAD_BYTES_MAX = PACK_SPACE - LENGTH_BYTES;
/** Two full blocks. */
const PACKS_UNDER_WAY_MAX = 128;
const WAITING_BYTES_MAX = 64 * 2 ** 20;
/** About what the calls of a turn take beside their payloads. */
const CALLS_BYTES = 512;
/** A pack names a block that is at most so old, so most of its life is left. */
const RECENT_MS = 5_000;

export function createAppend(nodes: LogNodes, settings: LogSettings): RawLog["append"] {
  const writer: Writer = { nodes, settings, places: new WeakMap(), recent: undefined };
  const drafter = new PackDrafter();
  let gathering: { readonly result: PromiseWithResolvers<Appended>; readonly calledMs: number } | undefined;
  let waitingBytes = 0;
  const join = createJoiner<Calls, Appended>({
    sizeMax: PACK_SPACE,
    underWayMax: PACKS_UNDER_WAY_MAX,
    send: (joined) =>
      deliver(writer, joined).finally(() => {
        for (const { size } of joined) waitingBytes -= size + CALLS_BYTES;
      }),
  });

  function endGathering(): void {
    gathering?.result.resolve(join({ size: drafter.size, draft: drafter.takeDraft(), calledMs: gathering.calledMs }));
    gathering = undefined;
  }

  return (given) => {
    const bytes = typeof given === "string" ? new TextEncoder().encode(given) : given;
    if (!(bytes instanceof Uint8Array)) return Promise.reject(inputError(`A payload must be a Uint8Array or text, not ${show(given)}.`));
    if (bytes.length > PAYLOAD_BYTES_MAX)
      return Promise.reject(inputError(`A payload has at most ${PAYLOAD_BYTES_MAX} bytes, not ${bytes.length}. Split it.`));
    const size = LENGTH_BYTES + bytes.length;
    if (waitingBytes + size > WAITING_BYTES_MAX)
      return Promise.reject(new RawLogError("busy", "Too many payloads wait, so this one was not appended. Await earlier calls first."));
    if (drafter.size + size > PACK_SPACE) endGathering();
    if (gathering === undefined) {
      gathering = { result: Promise.withResolvers(), calledMs: performance.now() };
      waitingBytes += CALLS_BYTES;
      atTurnEnd(endGathering);
    }
    waitingBytes += size;
    drafter.add(bytes);
    return gathering.result.promise;
  };
}

function deliver(writer: Writer, joined: readonly Calls[]): Promise<Appended> {
  const { nodes, settings } = writer;
  let draft = joinDrafts(joined.map((calls) => calls.draft));
  /** Undefined while no node has a pack of these calls that could count. */
  let pack: SentPack | undefined;
  /** All calls of the pack share it, so their retries cannot make two packs. */
  let running: Promise<Appended> | undefined;

  async function submit(node: LogNode, signal: AbortSignal) {
    if (pack === undefined) {
      const recent = await recentBlock(writer, node);
      if (!recent.ok) return recent;
      if (signal.aborted) return LATE;
      pack = packOf(draft, recent.header);
    }
    return place(writer, pack, { node, signal });
  }

  async function run(untilMs: number): Promise<Appended> {
    try {
      for (;;) {
        const { header, sent } = await nodes.ask(submit, { untilMs });
        const height = isAlive(sent, header.timeMs) ? header.height : await search(nodes, sent, { untilMs });
        if (height !== undefined) return { height };
        draft = draft.slice();
        pack = undefined;
      }
    } catch (error) {
      if (pack === undefined || !(error instanceof RawLogError)) throw error;
      running = undefined;
      const advice = "The payload may be appended. Do not append it again: call retry() on this error.";
      throw new RawLogError("outcomeUnknown", `${error.message} ${advice}`, retry);
    }
  }

  function retry(): Promise<Appended> {
    running ??= run(performance.now() + settings.deadlineMs);
    return running;
  }

  return run((joined[0] as Calls).calledMs + settings.deadlineMs);
}

async function recentBlock(writer: Writer, node: LogNode) {
  const atMs = performance.now();
  const { recent } = writer;
  if (recent !== undefined && atMs - recent.atMs < RECENT_MS) return { ok: true, header: recent.header } as const;
  const head = await node.head();
  return head.ok ? ({ ok: true, header: noteRecent(writer, head.header, atMs) } as const) : head;
}

/** Returns the newest header that is known. */
function noteRecent(writer: Writer, header: BlockHeader, atMs: number): BlockHeader {
  if (writer.recent === undefined || header.height >= writer.recent.header.height) writer.recent = { header, atMs };
  return writer.recent.header;
}

function packOf(draft: Uint8Array, { height, timeMs }: BlockHeader): SentPack {
  const bytes = finishPack(draft, timeMs);
  return { bytes, hash: hashOf(bytes), afterMs: timeMs, madeMs: performance.now(), absentUpTo: height };
}

async function place(writer: Writer, sent: SentPack, { node, signal }: { readonly node: LogNode; readonly signal: AbortSignal }) {
  const atNode = writer.places.get(node) ?? createPlace(node, writer.settings.requestDeadlineMs);
  writer.places.set(node, atNode);
  const placed = await atNode(sent, signal);
  if (!placed.ok) return placed;
  noteRecent(writer, placed.header, sent.madeMs);
  return { ok: true, header: placed.header, sent } as const;
}

/** For a pack that was ordered too late. It may have been ordered in time too, so this reads all blocks of its life. */
async function search(nodes: LogNodes, sent: SentPack, limits: Limits): Promise<Height | undefined> {
  for (;;) {
    const height = Height.next(sent.absentUpTo);
    const { header, value: hashes } = await nodes.ask((node) => node.block(height), limits);
    if (!isAlive(sent, header.timeMs)) return undefined;
    if (hashes.includes(sent.hash)) return height;
    sent.absentUpTo = height;
  }
}

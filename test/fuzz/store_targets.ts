/** Fuzz targets for the files of a store. One file is mutated, and the store is opened and read in full. Each kind of file is mutated in two ways:
 *  as it lies on disk, and inside one frame whose length, checksum and chain are then computed again, so that the decoders behind them are reached. */

import { createHash } from "node:crypto";
import { FaultyDisk } from "../../simulator/cluster/faulty_files.ts";
import { StoreError } from "../../storage/errors.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { nameOf } from "../../storage/files/files.ts";
import { writeIdentity } from "../../storage/files/identity_file.ts";
import type { Store } from "../../storage/interface.ts";
import {
  checksumIn,
  decodeFrame,
  FRAME_HEADER_BYTES,
  FRAME_TYPES,
  type Frame,
  type FrameType,
  frameHead,
  frameHeader,
} from "../../storage/logs/frame.ts";
import { Journal } from "../../storage/logs/journal.ts";
import {
  decodeFinality,
  decodeJournalFrame,
  encodeFinality,
  encodeJournalFrame,
  type JournalFrame,
} from "../../storage/logs/journal_codec.ts";
import { decodeOperation, encodeOperation } from "../../storage/logs/operation_codec.ts";
import { SegmentedLog } from "../../storage/logs/segmented_log.ts";
import { assert } from "../../types/assert.ts";
import { concatBytes } from "../../types/bytes.ts";
import { Height } from "../../types/ids.ts";
import { boundaries } from "../conformance/epoch_samples.ts";
import { bytesOf, describeRecovered, describeStore, EMPTY, IDENTITY, scriptedSaves, snapshotOf } from "../storage/fixtures.ts";
import { binaryTarget, roundTrip, type Sample, type Target } from "./target.ts";

type Image = ReadonlyMap<string, Uint8Array>;

const KINDS = ["journal", "blocks", "finality", "operations", "evidence", "boundaries", "counter", "identity", "manifest", "pack"] as const;

export async function storeTargets(): Promise<readonly Target[]> {
  const images = [await writeStore({ isPruned: false }), await writeStore({ isPruned: true })];
  const files = images.flatMap((image) => Array.from(image, ([path, bytes]) => ({ image, path, bytes })));
  const payloadsOf = (...types: readonly number[]): Uint8Array[] =>
    files.flatMap(({ bytes }) => framesOf(bytes).frames.flatMap(({ type, payload }) => (types.includes(type) ? [payload] : [])));
  const wholeStore = KINDS.flatMap((kind) => {
    const ofKind = files.filter(({ path }) => nameOf(path).includes(kind));
    const onDisk = ofKind.map(({ image, path, bytes }): Sample => ({ bytes, check: (file) => checkStore(new Map(image).set(path, file)) }));
    const beneath = onDisk.flatMap(kind === "identity" ? beneathTextChecksum : beneathFrames);
    return [
      { name: `store/${kind}`, isText: false, cases: 4, samples: onDisk },
      { name: `store/${kind}-rehashed`, isText: kind === "identity", cases: kind === "journal" ? 40 : 10, samples: beneath },
    ];
  });
  return [
    ...wholeStore,
    binaryTarget(
      "store/journal-record",
      payloadsOf(FRAME_TYPES.save, FRAME_TYPES.checkpoint),
      roundTrip(journalFrameOf, encodeJournalFrame),
    ),
    binaryTarget("store/finality-record", payloadsOf(FRAME_TYPES.finality), roundTrip(decodeFinality, encodeFinality)),
    binaryTarget("store/operation-record", payloadsOf(FRAME_TYPES.operation), roundTrip(decodeOperation, encodeOperation)),
  ];
}

const DIRECTORY = "/data";
const HEIGHTS = 5;
const LIMITS = {
  journalBytesMax: 9_000,
  blockSegmentBytesMax: 1_600,
  operationSegmentBytesMax: 900,
  finalitySegmentEntries: 3,
  framesPerLazySync: 5,
  journaledBlockBytesMax: 800,
  stateSyncBlocks: 1,
  commonHeightsApart: 1,
  commonSnapshotsKept: 1,
  snapshotsKept: 1,
};

const open = (disk: FaultyDisk, options: { readonly verify?: "all" } = {}): Promise<Store> =>
  openFileStore({ directory: DIRECTORY, identity: IDENTITY, limits: LIMITS, files: disk.files(), ...options });

async function writeStore({ isPruned }: { readonly isPruned: boolean }): Promise<Image> {
  const disk = emptyStore();
  const store = await open(disk);
  await store.save({ ...EMPTY, boundaries });
  for (const save of scriptedSaves(HEIGHTS)) await store.save(save);
  await store.saveSnapshot(snapshotOf(HEIGHTS));
  if (isPruned) assert((await store.prune(0)) !== undefined, "the sample store is pruned");
  await store.close();
  return disk.image();
}

/** A store draws its id at random when it creates itself, and a case has to have the same bytes in each process. */
function emptyStore(): FaultyDisk {
  const disk = new FaultyDisk();
  const common = { files: disk.files(), directory: DIRECTORY, storeId: bytesOf("store", 16) };
  const endOf = (log: "blocks" | "finality" | "operations" | "evidence") =>
    SegmentedLog.create({ ...common, log, frameType: FRAME_TYPES.segment, segmentBytesMax: 1, openSegmentsMax: 1 }).end;
  const ends = { blocks: endOf("blocks"), finality: endOf("finality"), operations: endOf("operations"), evidence: endOf("evidence") };
  Journal.create({ ...common, ...LIMITS }, { ...ends, operationHeight: Height.ZERO });
  writeIdentity(common.files, DIRECTORY, { ...IDENTITY, storeId: common.storeId });
  return disk;
}

/** A StoreError is the declared refusal. A store that was opened and read in full shows the same at its next opening. */
async function checkStore(image: Image): Promise<boolean> {
  const disk = new FaultyDisk(image);
  // An odd size takes the opening that reads only the ends of the logs.
  const options = [...image.values()].reduce((sum, { length }) => sum + length, 0) % 2 === 0 ? ({ verify: "all" } as const) : {};
  let first: string;
  try {
    first = await readStore(disk, options);
  } catch (error) {
    if (error instanceof StoreError) return false;
    throw error;
  }
  assert((await readStore(disk, options)) === first, "the store is the same when it is opened again");
  return true;
}

async function readStore(disk: FaultyDisk, options: { readonly verify?: "all" }): Promise<string> {
  const store = await open(disk, options);
  try {
    return `${describeRecovered(store.recovered)}\n${describeStore(store, HEIGHTS)}`;
  } finally {
    await store.close();
  }
}

/** The frames that a file begins with, and the bytes behind them. */
function framesOf(file: Uint8Array): { readonly frames: readonly Frame[]; readonly rest: Uint8Array } {
  const frames: Frame[] = [];
  for (let rest = file; ;) {
    const frame = decodeFrame(rest.subarray(0, FRAME_HEADER_BYTES + (frameHead(rest)?.payloadLength ?? 0)));
    if (typeof frame === "string") return { frames, rest };
    frames.push(frame);
    rest = rest.subarray(frame.bytes.length);
  }
}

/** One sample for the payload of each frame of a file. */
function beneathFrames({ bytes, check }: Sample): readonly Sample[] {
  const { frames, rest } = framesOf(bytes);
  return frames.map((replaced) => ({
    bytes: replaced.payload,
    check(payload) {
      let previous: Uint8Array | undefined;
      const parts = frames.flatMap((frame) => {
        const own = frame === replaced ? payload : frame.payload;
        const header = frameHeader({ type: frame.type as FrameType, previous: previous ?? frame.previous, parts: [own] });
        previous = checksumIn(header);
        return [header, own];
      });
      return check(concatBytes([...parts, rest]));
    },
  }));
}

function beneathTextChecksum({ bytes, check }: Sample): readonly Sample[] {
  const text = new TextDecoder().decode(bytes);
  const sealed = (body: Uint8Array): Uint8Array =>
    concatBytes([body, new TextEncoder().encode(`\nchecksum ${createHash("sha256").update(body).digest("hex").slice(0, 32)}\n`)]);
  return [{ bytes: bytes.subarray(0, text.lastIndexOf("\nchecksum ")), check: (body) => check(sealed(body)) }];
}

function journalFrameOf(bytes: Uint8Array): JournalFrame | undefined {
  const frame = decodeJournalFrame(bytes);
  return typeof frame === "string" ? undefined : frame;
}

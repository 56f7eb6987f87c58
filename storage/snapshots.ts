/** State snapshots: parts that are files under their names, listed by a manifest. A part that two snapshots share is there once, and one that is there
 *  costs the next snapshot nothing (E28). Every file is written beside, synced and renamed; the manifest comes last, so that a manifest never names a part
 *  that is not there. The newest few are kept, and the newest few of common heights, which others load (E26).
 *  A snapshot only shortens a restart: a damaged one is set aside and reported, and the one before it, or genesis, serves. */

import { createHash } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import type { ReplicaSnapshot } from "../replica/interface.ts";
import type { ChunkName } from "../types/application.ts";
import { toHex } from "../types/bytes.ts";
import { isCommon } from "../types/common_heights.ts";
import { Height, type StateRoot } from "../types/ids.ts";
import { ByteReader, ByteWriter } from "./byte_io.ts";
import { corruptError, invalidCall, versionError } from "./errors.ts";
import type { Files } from "./files.ts";
import { CHECKSUM_BYTES, decodeFrame, FRAME_TYPES, frameHeader } from "./frame.ts";
import type { NamedPart, StoredSnapshot, StoredSnapshots } from "./interface.ts";
import type { StoreLimits } from "./limits.ts";
import { type Clock, REAL_CLOCK, spreadOver } from "./snapshot_pace.ts";
import { framedPart, PACK_SUFFIX, Packs, partIn } from "./snapshot_packs.ts";

type SnapshotLimits = Pick<StoreLimits, "snapshotsKept" | "commonSnapshotsKept" | "commonHeightsApart">;

export class Snapshots implements StoredSnapshots {
  readonly #files: Files;
  readonly #directory: string;
  readonly #limits: SnapshotLimits;
  /** Two peers may send the same part, and two pages may be equal. */
  readonly #writing = new Map<string, Promise<void>>();
  readonly #pace: { readonly clock: Clock; readonly isHurried: () => boolean };
  readonly #packs: Packs;
  #held: ReadonlySet<string> = new Set();
  #isHurried = false;

  constructor(files: Files, options: { readonly directory: string; readonly limits: SnapshotLimits; readonly clock?: Clock }) {
    this.#files = files;
    this.#directory = `${options.directory}/snapshots`;
    this.#limits = options.limits;
    this.#pace = { clock: options.clock ?? REAL_CLOCK, isHurried: () => this.#isHurried };
    this.#packs = new Packs(files, this.#parts);
    files.makeDirectory(this.#parts);
  }

  /** Durable when this resolves. The event loop has its turn in between. It may take `withinMs` where it could be done sooner. */
  async save(snapshot: ReplicaSnapshot, withinMs = 0): Promise<void> {
    const { chunks, names, keygen } = snapshot;
    const missing: number[] = [];
    for (const [index, name] of names.entries()) {
      if (!this.#files.exists(this.#pathOfPart(name))) missing.push(index);
      if ((index + 1) % LOOKED_FOR_AT_ONCE === 0) await setImmediate();
    }
    await spreadOver(missing, { ...this.#pace, atOnce: WRITTEN_AT_ONCE, withinMs: (1 - REMOVING_SHARE) * withinMs }, (group) =>
      allEnded(group.map(async (index) => this.#write(names[index] as ChunkName, chunks[index] as Uint8Array))),
    );
    await this.#write(nameOfBytes(keygen), keygen);
    await this.list({ ...snapshot, keygenName: nameOfBytes(keygen) });
    await this.#dropOld(REMOVING_SHARE * withinMs);
  }

  /** The store is about to close: from now on nothing takes longer than it must. Resolves when `saving` has ended, in whatever way. */
  async hurry(saving: Promise<void> | undefined): Promise<void> {
    this.#isHurried = true;
    await Promise.allSettled([saving]);
  }

  /** Of parts that are there already. Drops nothing: what was loaded beside them may still be needed. */
  async list(listed: StoredSnapshot): Promise<void> {
    for (const name of [...listed.names, listed.keygenName])
      if (!this.#files.exists(this.#pathOfPart(name)))
        throw invalidCall(`Part ${name} of the snapshot of height ${listed.height} is missing.`);
    this.#files.syncDirectory(this.#parts);
    await this.#files.replace(this.#pathOf(listed.height), encodeManifest(listed));
    this.#files.syncDirectory(this.#directory);
  }

  hold(names: ReadonlySet<string>): void {
    this.#held = names;
  }

  async keepPart(name: string, bytes: Uint8Array): Promise<void> {
    return this.#write(name, bytes);
  }

  keepBlocks(blocks: readonly NamedPart[]): Promise<void> {
    return this.#packs.keep(blocks);
  }

  /** Undefined: it is there. */
  #write(name: string, bytes: Uint8Array): Promise<void> | undefined {
    const path = this.#pathOfPart(name);
    const begun = this.#writing.get(name);
    if (begun !== undefined || this.#files.exists(path)) return begun;
    const written = this.#files.replace(path, framedPart({ name, bytes })).finally(() => this.#writing.delete(name));
    this.#writing.set(name, written);
    return written;
  }

  part(name: string): Uint8Array | undefined {
    const bytes = this.#files.readAll(this.#pathOfPart(name));
    if (bytes === undefined) return this.#packs.part(name);
    const part = partIn(bytes, name);
    // Removed, so that it is written, or fetched, again.
    if (part === undefined) this.#files.remove(this.#pathOfPart(name));
    return part ?? this.#packs.part(name);
  }

  /** The newest snapshot that is whole and not above `upTo`. `isAcceptable` compares its height and root with what the store knows. */
  load(
    isAcceptable: (height: Height, root: StateRoot) => boolean,
    upTo: number = Number.POSITIVE_INFINITY,
  ): {
    readonly snapshot: ReplicaSnapshot | undefined;
    readonly repairs: readonly string[];
  } {
    this.#removeUnfinished();
    const repairs: string[] = [];
    for (const height of this.heights.toReversed()) {
      if (height > upTo) continue;
      const snapshot = this.#read(height);
      if (typeof snapshot !== "string" && isAcceptable(snapshot.height, snapshot.root)) return { snapshot, repairs };
      const reason = typeof snapshot === "string" ? snapshot : "its state root is not the one that was logged";
      this.#files.remove(this.#pathOf(height));
      repairs.push(`Snapshot of height ${height} was set aside: ${reason}. The state is replayed from an earlier one.`);
    }
    return { snapshot: undefined, repairs };
  }

  get heights(): readonly Height[] {
    return snapshotHeightsAmong(this.#files.list(this.#directory));
  }

  at(height: Height): StoredSnapshot | undefined {
    const manifest = this.#manifestAt(height);
    return manifest?.version === MANIFEST_VERSION ? manifest : undefined;
  }

  get #parts(): string {
    return `${this.#directory}/chunks`;
  }

  #pathOf(height: Height): string {
    return `${this.#directory}/${String(height).padStart(16, "0")}.manifest`;
  }

  #pathOfPart(name: string): string {
    return `${this.#parts}/${name}.part`;
  }

  #manifestAt(height: Height): Manifest | undefined {
    const manifest = decodeManifest(this.#files.readAll(this.#pathOf(height)) ?? new Uint8Array(0));
    return manifest?.height === height ? manifest : undefined;
  }

  /** The snapshot, or why it cannot be used. */
  #read(height: Height): ReplicaSnapshot | string {
    const manifest = this.#manifestAt(height);
    if (manifest === undefined) return "its manifest is damaged";
    const { names, keygenName } = manifest;
    const chunks: Uint8Array[] = [];
    for (const name of [...names, keygenName]) {
      const chunk = manifest.version === MANIFEST_VERSION ? this.part(name) : this.#oldChunk(name);
      if (chunk === undefined) return `part ${name} is missing or damaged`;
      chunks.push(chunk);
    }
    const keygen = chunks.pop() as Uint8Array;
    return { height, root: manifest.root, manifest: manifest.manifest, chunks, names, keygen };
  }

  /** Of release 35ac78c: bare, and named by its SHA-256. */
  #oldChunk(name: string): Uint8Array | undefined {
    const chunk = this.#files.readAll(`${this.#parts}/${name}`);
    return chunk !== undefined && nameOfBytes(chunk) === name ? chunk : undefined;
  }

  async #dropOld(withinMs: number): Promise<void> {
    const { snapshotsKept, commonSnapshotsKept, commonHeightsApart } = this.#limits;
    const { heights } = this;
    const common = heights.filter((height) => isCommon(height, commonHeightsApart)).slice(-commonSnapshotsKept);
    const kept = new Set([...heights.slice(-snapshotsKept), ...common]);
    const named = new Set<string>();
    for (const height of heights) {
      if (!kept.has(height)) this.#files.remove(this.#pathOf(height));
      const manifest = kept.has(height) ? this.#manifestAt(height) : undefined;
      const end = manifest?.version === MANIFEST_VERSION ? ".part" : "";
      for (const name of [...(manifest?.names ?? []), manifest?.keygenName]) named.add(`${name}${end}`);
    }
    const unnamed = this.#files.list(this.#parts).filter((name) => !named.has(name));
    await spreadOver(unnamed, { ...this.#pace, atOnce: REMOVED_AT_ONCE, withinMs }, (group) =>
      allEnded(group.map((name) => this.#discardUnlessHeld(name))),
    );
  }

  async #discardUnlessHeld(name: string): Promise<void> {
    const path = `${this.#parts}/${name}`;
    const isPack = name.startsWith(PACK_SUFFIX, NAME_DIGITS);
    const isHeld = isPack ? this.#held.size > 0 : this.#held.has(name.slice(0, NAME_DIGITS));
    // A reader may have found it damaged meanwhile.
    if (isHeld || !this.#files.exists(path)) return;
    await (isPack ? this.#packs : this.#files).discard(path);
  }

  /** What a crash left half written has no final name. */
  #removeUnfinished(): void {
    for (const name of this.#files.list(this.#directory)) {
      if (name !== "chunks" && !MANIFEST_NAME.test(name)) this.#files.remove(`${this.#directory}/${name}`);
    }
    for (const name of this.#files.list(this.#parts)) {
      if (!PART_NAME.test(name)) this.#files.remove(`${this.#parts}/${name}`);
    }
  }
}

/** Writing a file takes four turns of the event loop, and under load a turn is long: one after the other, a large state would take minutes. */
const WRITTEN_AT_ONCE = 16;
const LOOKED_FOR_AT_ONCE = 256;
/** Taking their names away holds up the event loop. */
const REMOVED_AT_ONCE = 8;
/** Of the time that a snapshot may take. */
const REMOVING_SHARE = 1 / 4;
const NAME_DIGITS = 64;

/** Rejects with the first failure, when nothing is being written any more. */
async function allEnded(writing: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(writing);
  await Promise.all(writing);
}

export const MANIFEST_NAME = /^\d{16}\.manifest$/;

/** Heights of the snapshots whose manifests are among `names`, ascending. */
export function snapshotHeightsAmong(names: readonly string[]): Height[] {
  return names.filter((name) => MANIFEST_NAME.test(name)).map((name) => Height.of(Number(name.slice(0, 16))));
}
const PART_NAME = /^[0-9a-f]{64}(\.part|\.pack)?$/;
const MANIFEST_VERSION = 3;
const OLD_VERSION = 2;

interface Manifest extends StoredSnapshot {
  readonly version: number;
}

export function nameOfBytes(bytes: Uint8Array): ChunkName {
  return createHash("sha256").update(bytes).digest("hex") as ChunkName;
}

function encodeManifest({ height, root, manifest, names, keygenName }: StoredSnapshot): readonly Uint8Array[] {
  const writer = new ByteWriter(256 + manifest.length + names.length * 32);
  writer.u8(MANIFEST_VERSION).u64(height).hash(root);
  writer
    .u32(manifest.length)
    .bytes(manifest)
    .u32(names.length + 1);
  for (const name of [keygenName, ...names]) writer.hash(name);
  const payload = writer.finish();
  return [frameHeader({ type: FRAME_TYPES.snapshot, previous: new Uint8Array(CHECKSUM_BYTES), parts: [payload] }), payload];
}

/** Undefined when damaged. Throws StoreError "unknownVersion" for another release's. */
function decodeManifest(bytes: Uint8Array): Manifest | undefined {
  const frame = decodeFrame(bytes);
  if (frame === "unknownVersion") throw versionError("A snapshot manifest");
  if (frame === "damaged" || frame.type !== FRAME_TYPES.snapshot) return undefined;
  const reader = new ByteReader(frame.payload);
  const version = reader.u8();
  if (version !== MANIFEST_VERSION && version !== OLD_VERSION) throw versionError("A snapshot manifest");
  const height = Height.of(reader.u64());
  const root = reader.hash<StateRoot>();
  const manifest = reader.bytes(reader.u32());
  const names: ChunkName[] = [];
  for (let left = reader.u32(); left > 0 && !reader.isBroken; left--) names.push(toHex<ChunkName>(reader.bytes(32)));
  const keygenName = names.shift();
  if (!reader.isExhausted || keygenName === undefined) throw corruptError("A snapshot manifest passes its checksum and cannot be decoded.");
  return { version, height, root, manifest, names, keygenName };
}

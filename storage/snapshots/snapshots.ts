/** State snapshots: named parts in packs, listed by a manifest. A part that two snapshots share is stored once, so an unchanged part
 *  costs the next snapshot nothing (E28). Every file is written under a temporary name, synced and renamed. The manifest comes last, so
 *  it never names a missing part. The newest few snapshots are kept, and the newest few at common heights, which peers load (E26). A
 *  snapshot only shortens a restart: a damaged one is set aside and reported, and the previous one, or genesis, is used. One that is merely
 *  unreadable is kept for the next start. If nothing else serves then, the store does not open (V14). */

import { setImmediate } from "node:timers/promises";
import type { ReplicaSnapshot } from "../../engine/replica/interface.ts";
import type { ChunkName } from "../../types/application.ts";
import { Height, type StateRoot } from "../../types/ids.ts";
import { type Chunk, createChunkReader } from "../../types/sync/chunk.ts";
import { isCommon } from "../../types/sync/common_heights.ts";
import { corruptError, invalidCall, unreadableSnapshotError, versionError } from "../errors.ts";
import { ByteReader, ByteWriter } from "../files/byte_io.ts";
import type { Files } from "../files/files.ts";
import type { NamedPart, StoredSnapshot, StoredSnapshots, TakenSnapshot } from "../interface.ts";
import { PARTS_READ_BYTES, type StoreLimits } from "../limits.ts";
import { CHECKSUM_BYTES, decodeFrame, FRAME_TYPES, frameHeader } from "../logs/frame.ts";
import type { Beginning } from "../logs/live_state.ts";
import { LOOSE_NAME, LooseParts, nameOfBytes, nameOfLoose } from "./loose_parts.ts";
import { PACK_NAME } from "./pack_file.ts";
import { allEnded, type Clock, REAL_CLOCK, spreadOver } from "./snapshot_pace.ts";
import { inPacks, Packs } from "./snapshot_packs.ts";
import { checkSteps, type Sweep, sweepSteps } from "./snapshot_sweep.ts";

export { nameOfBytes };

type SnapshotLimits = Pick<StoreLimits, "snapshotsKept" | "commonSnapshotsKept" | "commonHeightsApart" | "packBytes">;

interface SnapshotOptions {
  readonly directory: string;
  readonly limits: SnapshotLimits;
  readonly clock?: Clock;
  /** The beginning of the history when the store was opened. Undefined if it can be replayed from genesis. */
  readonly beginning?: Beginning | undefined;
}

/** Why a snapshot cannot be used. */
interface Fault {
  readonly reason: string;
  /** The device failed to read, and may succeed the next time. */
  readonly mayPass?: boolean;
}

export class Snapshots implements StoredSnapshots {
  readonly #files: Files;
  readonly #directory: string;
  readonly #limits: SnapshotLimits;
  /** Writes in progress, by part name. Two peers may send the same part, and a snapshot of our own may have it too. */
  readonly #writing = new Map<string, Promise<void>>();
  readonly #pace: { readonly clock: Clock; readonly isHurried: () => boolean };
  readonly #packs: Packs;
  readonly #loose: LooseParts;
  /** The stored blocks cannot be replayed from a snapshot below this height. */
  readonly #usefulHeightMin: number;
  /** Heights that `load` could not read. Their files stay, but pruning and peers must not rely on them. */
  readonly #unreadable = new Set<Height>();
  #held: ReadonlySet<string> = new Set();
  #isHurried = false;

  constructor(files: Files, options: SnapshotOptions) {
    this.#files = files;
    this.#directory = `${options.directory}/snapshots`;
    this.#limits = options.limits;
    this.#pace = { clock: options.clock ?? REAL_CLOCK, isHurried: () => this.#isHurried };
    this.#packs = new Packs(files, this.#parts);
    this.#loose = new LooseParts(files, this.#parts);
    this.#usefulHeightMin = Math.max((options.beginning?.height ?? 1) - 1, options.beginning?.origin?.height ?? 0);
    files.makeDirectory(this.#parts);
    this.#notice();
  }

  /** The snapshot is durable when this resolves. It yields to the event loop, and may stretch the work over `withinMs`. */
  async save(snapshot: TakenSnapshot, withinMs = 0): Promise<void> {
    const { chunks, names, keygen, source } = snapshot;
    const keygenName = nameOfBytes(keygen);
    const parts = [
      ...names.map((name, index) => ({ name, index, bytes: chunks[index] as Chunk })),
      { name: keygenName, index: undefined, bytes: keygen },
    ];
    this.#notice();
    // The buffer is reused. A fresh one for each pack would survive just long enough to need a full garbage collection.
    const readChunks = createChunkReader();
    const steps = this.#missingInPacks(parts).map((group) => ({
      bytes: group.reduce((sum, { bytes }) => sum + bytes.length, 0),
      run: async () => {
        // The engine's own part is the last of all.
        const fetched = source && (await source.read(group.flatMap(({ index }) => index ?? [])));
        const read = readChunks(group.map(({ bytes }, at) => fetched?.[at] ?? bytes));
        return this.keepParts(group.map(({ name }, index) => ({ name, bytes: read[index] as Uint8Array })));
      },
    }));
    await spreadOver(steps, { ...this.#pace, withinMs: (1 - SWEEPING_SHARE) * withinMs });
    await this.list({ ...snapshot, keygenName });
    await this.#dropOld(SWEEPING_SHARE * withinMs);
  }

  /** Ends all pacing, because the store is about to close. Resolves when `saving` has settled. */
  async hurry(saving: Promise<void> | undefined): Promise<void> {
    this.#isHurried = true;
    await Promise.allSettled([saving]);
  }

  /** Writes the manifest of a snapshot whose parts are already stored. It deletes nothing, since other loaded parts may still be needed. */
  async list(listed: StoredSnapshot): Promise<void> {
    for (const name of [...listed.names, listed.keygenName])
      if (!this.#has(name)) throw invalidCall(`Part ${name} of the snapshot of height ${listed.height} is missing.`);
    this.#files.syncDirectory(this.#parts);
    await this.#files.replace(this.#pathOf(listed.height), encodeManifest(listed));
    this.#files.syncDirectory(this.#directory);
    this.#unreadable.delete(listed.height);
  }

  hold(names: ReadonlySet<string>): void {
    this.#held = names;
  }

  keepPart(name: string, bytes: Uint8Array): Promise<void> {
    return this.keepParts([{ name, bytes }]);
  }

  async keepParts(parts: readonly NamedPart[]): Promise<void> {
    const begun = new Set(parts.flatMap(({ name }) => this.#writing.get(name) ?? []));
    const others = parts.filter(({ name }) => !this.#writing.has(name));
    await allEnded([...begun, ...this.#missingInPacks(others).map((group) => this.#write(group))]);
  }

  part(name: string): Uint8Array | undefined {
    return this.#packs.readNow([name]).get(name) ?? this.#loose.part(name);
  }

  async parts(names: readonly string[]): Promise<readonly Uint8Array[]> {
    const wanted: string[] = [];
    let bytes = 0;
    for (const name of names) {
      if (bytes >= PARTS_READ_BYTES || !this.#has(name)) break;
      wanted.push(name);
      bytes += this.#packs.lengthOf(name) ?? 0;
    }
    const packed = await this.#packs.read(wanted);
    const parts: Uint8Array[] = [];
    bytes = 0;
    for (const name of wanted) {
      const part = packed.get(name) ?? this.#loose.part(name);
      if (part === undefined) break;
      parts.push(part);
      bytes += part.length;
      if (bytes >= PARTS_READ_BYTES) break;
      if (!packed.has(name) && parts.length % LOOSE_READ_AT_ONCE === 0) await setImmediate();
    }
    return parts;
  }

  /** Loads the newest intact snapshot not above `upTo`. `isAcceptable` compares its height and root with the store's records. Throws
   *  StoreError "readFailed", and sets nothing aside, if the store depends on a snapshot that the device cannot read. */
  load(
    isAcceptable: (height: Height, root: StateRoot) => boolean,
    upTo: number = Number.POSITIVE_INFINITY,
  ): {
    readonly snapshot: ReplicaSnapshot | undefined;
    readonly repairs: readonly string[];
  } {
    this.#removeUnfinished();
    const faults: (Fault & { readonly height: Height })[] = [];
    let snapshot: ReplicaSnapshot | undefined;
    for (const height of this.heights.toReversed()) {
      if (height > upTo) continue;
      const read = this.#read(height);
      if ("reason" in read) faults.push({ ...read, height });
      else if (!isAcceptable(height, read.root)) faults.push({ reason: "its state root is not the one that was logged", height });
      else {
        snapshot = read;
        break;
      }
    }
    const unreadable = faults.find(({ mayPass }) => mayPass);
    if (unreadable !== undefined && (snapshot?.height ?? 0) < this.#usefulHeightMin)
      throw unreadableSnapshotError({ ...unreadable, directory: this.#directory });
    for (const { height, mayPass } of faults) {
      if (mayPass) this.#unreadable.add(height);
      else this.#files.remove(this.#pathOf(height));
    }
    const repairs = faults.map(
      ({ height, reason }) => `Snapshot of height ${height} was set aside: ${reason}. The state is replayed from an earlier one.`,
    );
    return { snapshot, repairs };
  }

  get heights(): readonly Height[] {
    return this.#storedHeights.filter((height) => !this.#unreadable.has(height));
  }

  /** E33: without such a snapshot, a peer that is behind has nothing but the blocks. */
  get canServeStateSync(): boolean {
    return this.heights.some((height) => isCommon(height, this.#limits.commonHeightsApart) && this.at(height) !== undefined);
  }

  at(height: Height): StoredSnapshot | undefined {
    const manifest = this.#unreadable.has(height) ? undefined : this.#manifestAt(height);
    return manifest?.version === MANIFEST_VERSION ? manifest : undefined;
  }

  get #storedHeights(): readonly Height[] {
    return snapshotHeightsAmong(this.#files.list(this.#directory));
  }

  get #parts(): string {
    return `${this.#directory}/chunks`;
  }

  #pathOf(height: Height): string {
    return `${this.#directory}/${String(height).padStart(16, "0")}.manifest`;
  }

  /** Lists the directory again. Returns true if it has new packs. */
  #notice(): boolean {
    const listed = this.#files.list(this.#parts);
    this.#loose.notice(listed);
    return this.#packs.notice(listed);
  }

  #has(name: string): boolean {
    return this.#packs.lengthOf(name) !== undefined || this.#loose.has(name);
  }

  /** Returns each missing part once, since two pages may be equal. */
  #missingInPacks<Part extends { readonly name: string; readonly bytes: Chunk }>(parts: readonly Part[]): readonly (readonly Part[])[] {
    const missing = new Map(parts.filter(({ name }) => !this.#has(name)).map((part) => [part.name, part]));
    return inPacks([...missing.values()], this.#limits.packBytes, ({ bytes }) => bytes.length);
  }

  #write(parts: readonly NamedPart[]): Promise<void> {
    const written = this.#packs.write(parts).finally(() => {
      for (const { name } of parts) this.#writing.delete(name);
    });
    for (const { name } of parts) this.#writing.set(name, written);
    return written;
  }

  #manifestAt(height: Height): Manifest | undefined {
    const manifest = decodeManifest(this.#files.readAll(this.#pathOf(height)) ?? new Uint8Array(0));
    return manifest?.height === height ? manifest : undefined;
  }

  #read(height: Height): ReplicaSnapshot | Fault {
    const manifest = this.#manifestAt(height);
    if (manifest === undefined) return { reason: "its manifest is damaged" };
    const { names, keygenName } = manifest;
    const isOld = manifest.version === OLD_VERSION;
    const packed = this.#packs.readNow(isOld ? [] : [...names, keygenName]);
    const chunks: Uint8Array[] = [];
    for (const name of [...names, keygenName]) {
      const chunk = isOld ? this.#loose.bareChunk(name) : (packed.get(name) ?? this.#partAnywhere(name));
      if (chunk === undefined) {
        const mayPass = !isOld && this.#packs.mayHave(name);
        return { reason: `part ${name} ${mayPass ? "cannot be read (EIO)" : "is missing or damaged"}`, mayPass };
      }
      chunks.push(chunk);
    }
    const keygen = chunks.pop() as Uint8Array;
    return { height, root: manifest.root, manifest: manifest.manifest, chunks, names, keygen };
  }

  /** When a store is inspected while its node runs, the node may have moved the part to another pack. */
  #partAnywhere(name: string): Uint8Array | undefined {
    for (;;) {
      const part = this.part(name);
      if (part !== undefined || !this.#notice()) return part;
    }
  }

  async #dropOld(withinMs: number): Promise<void> {
    const { snapshotsKept, commonSnapshotsKept, commonHeightsApart } = this.#limits;
    const newestOf = (among: readonly Height[]): readonly Height[] => [
      ...among.slice(-snapshotsKept),
      ...among.filter((height) => isCommon(height, commonHeightsApart)).slice(-commonSnapshotsKept),
    ];
    const heights = this.#storedHeights;
    // An unreadable snapshot ages like any other, but displaces no usable one.
    const kept = new Set([...newestOf(heights), ...newestOf(this.heights)]);
    const [named, bare] = [new Set<string>(), new Set<string>()];
    for (const height of heights) {
      if (!kept.has(height)) this.#files.remove(this.#pathOf(height));
      const manifest = kept.has(height) ? this.#manifestAt(height) : undefined;
      if (manifest === undefined) continue;
      for (const name of [...manifest.names, manifest.keygenName]) (manifest.version === OLD_VERSION ? bare : named).add(name);
    }
    const sweep: Sweep = {
      packs: this.#packs,
      loose: this.#loose,
      packBytes: this.#limits.packBytes,
      named,
      isNamedFile: (file) => (file.endsWith(".part") ? named : bare).has(nameOfLoose(file)),
      isHeld: (name) => this.#held.has(name),
      syncDirectory: () => this.#files.syncDirectory(this.#parts),
    };
    await spreadOver(checkSteps(sweep), { ...this.#pace, withinMs: 0 });
    await spreadOver(sweepSteps(sweep), { ...this.#pace, withinMs });
  }

  /** A file that a crash left half written has no final name. Loaded blocks of format 4 are removed too, and fetched again. */
  #removeUnfinished(): void {
    for (const name of this.#files.list(this.#directory)) {
      if (name !== "chunks" && !MANIFEST_NAME.test(name)) this.#files.remove(`${this.#directory}/${name}`);
    }
    for (const name of this.#files.list(this.#parts)) {
      if (!isPartFile(name)) this.#files.remove(`${this.#parts}/${name}`);
    }
  }
}

/** The share of a snapshot's time budget that is spent on sweeping. */
const SWEEPING_SHARE = 1 / 4;
/** Loose parts are read and hashed on the main thread, so they are read in small batches. */
const LOOSE_READ_AT_ONCE = 16;

/** Whether a name in the directory of parts is a finished file. */
export const isPartFile = (name: string): boolean => PACK_NAME.test(name) || LOOSE_NAME.test(name);

export const MANIFEST_NAME = /^\d{16}\.manifest$/;

/** Heights of the snapshots whose manifests are among `names`, ascending. */
export function snapshotHeightsAmong(names: readonly string[]): Height[] {
  return names.filter((name) => MANIFEST_NAME.test(name)).map((name) => Height.of(Number(name.slice(0, 16))));
}

const MANIFEST_VERSION = 3;
const OLD_VERSION = 2;

interface Manifest extends StoredSnapshot {
  readonly version: number;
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
  for (let left = reader.u32(); left > 0 && !reader.isBroken; left--) names.push(reader.hash<ChunkName>());
  const keygenName = names.shift();
  if (!reader.isExhausted || keygenName === undefined) throw corruptError("A snapshot manifest passes its checksum and cannot be decoded.");
  return { version, height, root, manifest, names, keygenName };
}

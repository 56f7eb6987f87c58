/** E28: snapshots in packs against a model that knows names alone: random changes, loaded parts, damage, and crashes. What is on the disk
 *  is checked on a copy of it, so that checking finds no damage for the store. */

import t from "tap";
import { type CrashMode, FaultyDisk, randomOf } from "../../simulator/cluster/faulty_files.ts";
import { type Files, hookFiles } from "../../storage/files/files.ts";
import { STORE_LIMITS } from "../../storage/limits.ts";
import { PACK_ENTRY_BYTES, PACK_HEAD_BYTES } from "../../storage/snapshots/pack_file.ts";
import { nameOfBytes, Snapshots } from "../../storage/snapshots/snapshots.ts";
import { assert } from "../../types/assert.ts";
import { fc } from "../support/seeded.ts";
import { bytesOf, snapshotOf } from "./fixtures.ts";
import { damageByte, packedParts } from "./pack_contents.ts";

const SEED = 114;
const [PAGES, PAGE_BYTES] = [24, 600];
const LIMITS = { ...STORE_LIMITS, packBytes: 8 * PAGE_BYTES, commonSnapshotsKept: 1, commonHeightsApart: 5 };
/** What a part takes in a pack of its own. */
const ROOM_BYTES = PAGE_BYTES + PACK_ENTRY_BYTES + PACK_HEAD_BYTES;
const CRASH = new Error("crash");
const snapshotsOn = (files: Files): Snapshots => new Snapshots(files, { directory: "/data", limits: LIMITS });

class Model {
  readonly #random: () => number;
  #disk = new FaultyDisk();
  #writesLeft = Number.POSITIVE_INFINITY;
  #snapshots = this.#open();
  #made = 0;
  #height = 0;
  /** The last height whose save has ended. */
  #saved = 0;
  #pages = Array.from({ length: PAGES }, () => this.#newPage());
  #held: readonly string[] = [];
  /** May be missing. */
  readonly #harmed = new Set<string>();
  /** The store has seen that they are. */
  readonly #missed = new Set<string>();
  /** Parts that were written for the first time, and again. */
  readonly written = { names: new Set<string>(), again: 0 };

  constructor(seed: number) {
    this.#random = randomOf(seed);
  }

  /** False: it crashed, before or after the write of this number. */
  async save(changedShare: number, crash?: { readonly at: number; readonly mode: CrashMode }): Promise<boolean> {
    this.#pages = this.#pages.map((page) => (this.#random() < changedShare ? this.#newPage() : page));
    const [keygen, ...chunks] = this.#pages as [Uint8Array, ...Uint8Array[]];
    this.#writesLeft = crash?.at ?? Number.POSITIVE_INFINITY;
    try {
      await this.#snapshots.save({ ...snapshotOf(++this.#height), keygen, chunks, names: chunks.map(nameOfBytes) });
    } catch (error) {
      if (error !== CRASH || crash === undefined) throw error;
      this.restart(crash.mode);
      return false;
    }
    this.#writesLeft = Number.POSITIVE_INFINITY;
    this.#saved = this.#height;
    for (const name of this.#pages.map(nameOfBytes)) if (this.#missed.delete(name)) this.#harmed.delete(name);
    const needed = this.#validator();
    const bytes = [...this.#disk.image()].reduce((sum, [path, { length }]) => sum + (path.includes("/chunks/") ? length : 0), 0);
    assert(bytes <= 2 * needed * ROOM_BYTES, `${bytes} bytes are on the disk for ${needed} parts`);
    return true;
  }

  /** In place of what was loaded before; some of it is in our own state. */
  async load(count: number): Promise<void> {
    const pages = Array.from({ length: count }, (_, page) => (page % 3 === 2 ? (this.#pages[page] as Uint8Array) : this.#newPage()));
    this.#held = pages.map(nameOfBytes);
    this.#snapshots.hold(new Set(this.#held));
    await this.#snapshots.keepParts(pages.map((bytes) => ({ name: nameOfBytes(bytes), bytes })));
  }

  damage(): void {
    const parts = packedParts(this.#disk.files(), "/data");
    const part = parts[Math.floor(this.#random() * parts.length)];
    if (part === undefined) return;
    const isTable = this.#random() < 0.2;
    damageByte(this.#disk.files(), part.path, Math.floor(this.#random() * PACK_HEAD_BYTES) + (isTable ? 0 : part.position));
    for (const { name } of isTable ? parts.filter(({ path }) => path === part.path) : [part]) {
      this.#harmed.add(name);
      this.#missed.delete(name);
    }
  }

  async serve(): Promise<void> {
    for (const name of this.#harmed) if ((await this.#snapshots.parts([name])).length === 0) this.#missed.add(name);
  }

  restart(mode: CrashMode): void {
    this.#writesLeft = Number.POSITIVE_INFINITY;
    this.#disk = this.#disk.crash(mode);
    this.#snapshots = this.#open();
    // Neither loaded parts nor the mark of damage are synced by themselves.
    if (mode !== "kill") {
      this.#held = [];
      this.#missed.clear();
    }
    this.#snapshots.hold(new Set(this.#held));
    this.#snapshots.load(() => true, 0);
    this.#validator();
  }

  /** Returns how many parts are needed. */
  #validator(): number {
    const copy = snapshotsOn(new FaultyDisk(this.#disk.image()).files());
    assert(this.#saved === 0 || copy.heights.some((height) => height >= this.#saved), "the last snapshot is there");
    // A power cut may bring back the manifest of one that was dropped.
    const { heights } = copy;
    const common = heights.findLast((height) => height % LIMITS.commonHeightsApart === 0);
    const kept = [...heights.slice(-LIMITS.snapshotsKept), ...(common === undefined ? [] : [common])].map((height) => copy.at(height));
    const needed = new Set([...this.#held, ...kept.flatMap((each) => [...(each?.names ?? []), each?.keygenName ?? "a manifest"])]);
    for (const name of needed) {
      const part = copy.part(name);
      assert(part === undefined ? this.#harmed.has(name) : nameOfBytes(part) === name, `part ${name} is lost or wrong`);
    }
    return needed.size;
  }

  #newPage(): Uint8Array {
    return bytesOf(`page ${this.#made++}`, PAGE_BYTES);
  }

  #open(): Snapshots {
    const files = hookFiles(this.#disk.files(), () => {
      if (this.#writesLeft-- <= 0) throw CRASH;
    });
    const replace: Files["replace"] = (path, pieces) => {
      for (const name of path.endsWith(".pack") ? pieces.slice(2).map(nameOfBytes) : []) {
        if (this.written.names.has(name)) this.written.again++;
        this.written.names.add(name);
      }
      return files.replace(path, pieces);
    };
    return snapshotsOn({ ...files, replace });
  }
}

const MODES = ["kill", "powerLost", "contentLost", { torn: 1 }, { torn: 2 }] as const satisfies readonly CrashMode[];
const share = fc.constantFrom(0, 0.1, 0.3, 0.6, 0.9, 1);
const mode = fc.constantFrom(...MODES);
type Move = (model: Model) => unknown;
const move = <Given>(weight: number, given: fc.Arbitrary<Given>, play: (model: Model, given: Given) => unknown) => ({
  weight,
  arbitrary: given.map(
    (value): Move =>
      (model) =>
        play(model, value),
  ),
});
const moves = fc.oneof(
  move(6, share, (model, changed) => model.save(changed)),
  move(3, fc.record({ changed: share, at: fc.nat(30), mode }), (model, crash) => model.save(crash.changed, crash)),
  move(1, fc.nat(12), (model, count) => model.load(count)),
  move(2, fc.nat(), (model) => model.damage()),
  move(2, fc.nat(), (model) => model.serve()),
  move(1, mode, (model, how) => model.restart(how)),
);

t.test(
  `E28: save: whatever happens (seed ${SEED}), only what was damaged is lost, and packs take twice what is needed at most`,
  async (t) => {
    const play = async (seed: number, script: readonly Move[]): Promise<void> => {
      const model = new Model(seed);
      for (const each of script) await each(model);
    };
    await t.resolves(
      fc.assert(fc.property(fc.nat(), fc.array(moves, { minLength: 30, maxLength: 40 }), play), { seed: SEED, numRuns: 25 }),
    );
  },
);

t.test("E28: save: a crash at every write of one that moves pages, nothing is lost, and the next one clears up", async (t) => {
  for (const how of MODES) {
    for (let at = 0, isWhole = false; !isWhole; at++) {
      const model = new Model(SEED);
      for (const changed of [0, 0.7]) await model.save(changed);
      isWhole = await model.save(0.3, { at, mode: how });
      if (isWhole) t.ok(model.written.again > 0 && at > 12, `${JSON.stringify(how)}: ${at} crashes`);
      await model.save(0.3);
    }
  }
});

t.test("E28: save: fewer pages are ever copied than were new, and none where nothing or everything changes", async (t) => {
  for (const changed of [0, 0.05, 0.2, 0.55, 1]) {
    const model = new Model(SEED);
    for (let height = 1; height <= 30; height++) await model.save(changed);
    const { names, again } = model.written;
    t.ok(changed % 1 === 0 ? again === 0 : again > 0 && again < names.size, `${changed}: ${names.size} new, ${again} copied`);
  }
});

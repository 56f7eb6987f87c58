/** RS5: the signer's record on disk. It is a journal, and counter files that show when the journal is older than what was answered: one
 *  beside it against damage at its end, and the `counterFile` on another disk against a restored copy of the folder. */

import { dirname, join } from "node:path";
import { CommandFailure } from "../../command/failure.ts";
import type { SignerChange } from "../../engine/signer/interface.ts";
import { StoreError } from "../../storage/errors.ts";
import type { Files } from "../../storage/files/files.ts";
import type { StoredIdentity } from "../../storage/files/identity_file.ts";
import { CounterFile, type CounterReading, readCounter } from "../../storage/logs/counter_file.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import type { BlocksPlace } from "./block_files.ts";
import { Journal, type JournalContent, readJournal } from "./journal.ts";
import type { SignerRecord } from "./record_format.ts";

/** After a power cut, a counter file is behind by at most so many syncs. */
const SYNCS_PER_COUNTER_SYNC = 256;

const AFTER_LOSS =
  "If the newest record is gone for good, `sealstone signer reset` makes a stopped one; " +
  '"A remote signer" in the manual says how it signs again';

export interface RecordPlace {
  readonly files: Files;
  readonly folder: string;
  readonly counterFile: string | undefined;
}

export const recordDirectoryOf = (folder: string): string => join(folder, "record");

export function blocksPlaceOf({ files, folder }: Pick<RecordPlace, "files" | "folder">, { token }: SignerRecord): BlocksPlace {
  return { files, directory: recordDirectoryOf(folder), token };
}

/** Only one process uses a folder or a counter file. Returns the function that releases them. */
export function lockFolder({ files, folder, counterFile }: RecordPlace): () => void {
  const releases: (() => void)[] = [];
  const release = (): void => {
    for (const each of releases.splice(0)) each();
  };
  for (const path of [join(folder, "lock"), ...(counterFile === undefined ? [] : [`${counterFile}.lock`])]) {
    files.makeDirectory(dirname(path));
    const lock = files.lock(path);
    if (lock === undefined) {
      release();
      throw new CommandFailure("environment", `another process holds ${path}; stop that signer first, and never delete the file`);
    }
    releases.push(() => lock.release());
  }
  return release;
}

export async function withFolderLocked<T>(place: RecordPlace, use: () => Promise<T>): Promise<T> {
  const unlock = lockFolder(place);
  try {
    return await use();
  } finally {
    unlock();
  }
}

/** Reads the journal alone, also while the signer runs. Throws CommandFailure if it is missing or damaged. */
export function readRecord({ files, folder }: Pick<RecordPlace, "files" | "folder">): JournalContent {
  const directory = recordDirectoryOf(folder);
  const content = readJournal(files, directory);
  if (typeof content !== "string") return content;
  if (content === "otherFormat")
    throw new CommandFailure("environment", `the record in ${directory} is of a later release; start the release that wrote it`);
  throw new CommandFailure("safety", `the record in ${directory} is ${content}, so what this key has signed is unknown. ${AFTER_LOSS}`);
}

/** The caller holds the folder's lock. Each change returns when it is synced. */
export class RecordFile {
  readonly #journal: Journal;
  readonly #counters: readonly CounterFile[];

  private constructor(place: RecordPlace, journal: Journal) {
    const { record, sequence } = journal.content;
    this.#journal = journal;
    this.#counters = countersOf(place).map((path) =>
      CounterFile.create(place.files, path, { identity: ownerOf(record), counter: sequence }),
    );
  }

  /** Replaces whatever record and counters are there. */
  static create(place: RecordPlace, record: SignerRecord): RecordFile {
    const { files, folder } = place;
    files.makeDirectory(recordDirectoryOf(folder));
    const journal = new Journal(files, recordDirectoryOf(folder), { record, sequence: 0 });
    journal.replace(record);
    files.syncDirectory(folder);
    return new RecordFile(place, journal);
  }

  /** Throws CommandFailure "safety" unless the counter files show that the record is the newest. */
  static open(place: RecordPlace, { acceptMissingCounter }: { readonly acceptMissingCounter: boolean }): RecordFile {
    const content = readRecord(place);
    for (const path of countersOf(place)) checkCounter(place.files, path, { content, acceptMissingCounter });
    const journal = new Journal(place.files, recordDirectoryOf(place.folder), content);
    // A killed signer may have written an entry without syncing it, and a repetition of that request would be answered without a write.
    journal.replace(content.record);
    return new RecordFile(place, journal);
  }

  get record(): SignerRecord {
    return this.#journal.content.record;
  }

  save(changes: readonly SignerChange[]): void {
    this.#journal.append(changes);
    this.#count({ isSynced: this.#journal.content.sequence % SYNCS_PER_COUNTER_SYNC === 0 });
  }

  replace(change: Partial<Pick<SignerRecord, "phase" | "exportMark" | "state">>): void {
    this.#journal.replace({ ...this.record, ...change });
    this.#count({ isSynced: true });
  }

  close(): void {
    this.#journal.close();
    for (const counter of this.#counters) counter.close();
  }

  /** Only after the journal's sync, so that a counter is never ahead of a journal that has lost nothing. */
  #count({ isSynced }: { readonly isSynced: boolean }): void {
    for (const counter of this.#counters) {
      counter.write(this.#journal.content.sequence);
      if (isSynced) counter.sync();
    }
  }
}

const countersOf = ({ folder, counterFile }: RecordPlace): readonly string[] => [
  join(recordDirectoryOf(folder), "counter"),
  ...(counterFile === undefined ? [] : [counterFile]),
];

const ownerOf = ({ chainId, validatorKey, token }: SignerRecord): StoredIdentity => ({ chainId, validatorKey, storeId: fromHex(token) });

function checkCounter(
  files: Files,
  path: string,
  { content, acceptMissingCounter }: { readonly content: JournalContent; readonly acceptMissingCounter: boolean },
): void {
  const refusal = (what: string): CommandFailure => new CommandFailure("safety", `the counter file ${path} ${what}. ${AFTER_LOSS}`);
  let reading: CounterReading | undefined;
  try {
    reading = readCounter(files, path);
  } catch (error) {
    throw error instanceof StoreError ? refusal("is damaged, so nothing proves that the record is the newest") : error;
  }
  if (reading === undefined) {
    if (acceptMissingCounter) return;
    throw refusal(
      "is missing, so nothing proves that the record is the newest. At a signer's first start, or if you know that its folder " +
        "was never restored from a copy, start it once with --accept-missing-counter",
    );
  }
  if (toHex(reading.storeId) !== content.record.token)
    throw refusal("belongs to another record. If that is an earlier signer's, which was exported, name a new counter file");
  if (reading.counter > content.sequence)
    throw refusal(
      `counts ${reading.counter} writes and the record has ${content.sequence}: it is an old copy, or damaged. Put the newest back`,
    );
}

/** E7: the proof of each epoch's end, kept for ever, since new nodes follow the validator sets by these proofs. The file is created with
 *  the first proof, so a chain with a fixed validator set has none.
 *
 *  A proof is synced before the journal frame that makes its closing block final. A crash between the two leaves a proof of a block that
 *  is not final here yet. The block becomes final again, perhaps by another certificate, and the later proof replaces the first. A torn
 *  tail was never acknowledged. */

import { type BoundaryProof, boundaryCodec } from "../../types/blocks/boundary.ts";
import type { Epoch } from "../../types/ids.ts";
import { corruptError, versionError } from "../errors.ts";
import { type Files, type OpenFile, readIntoMemory, replaceNow } from "../files/files.ts";
import { CHECKSUM_BYTES, checksumIn, containsFrame, FRAME_TYPES, frameHeader } from "./frame.ts";
import { FrameScanner } from "./frame_scanner.ts";

export const BOUNDARY_FILE = "boundaries";

export class BoundaryLog {
  readonly #files: Files;
  readonly #directory: string;
  readonly #proofs = new Map<Epoch, BoundaryProof>();
  #file: OpenFile | undefined;
  #chain: Uint8Array = new Uint8Array(CHECKSUM_BYTES);

  constructor(files: Files, directory: string) {
    this.#files = files;
    this.#directory = directory;
    if (files.exists(this.#path)) this.#read();
  }

  get #path(): string {
    return `${this.#directory}/${BOUNDARY_FILE}`;
  }

  /** The proof of this epoch's end; undefined if this store knows of none. */
  get(epoch: Epoch): BoundaryProof | undefined {
    return this.#proofs.get(epoch);
  }

  /** Appends and syncs. */
  save(proof: BoundaryProof): void {
    const isNew = this.#file === undefined;
    this.#file ??= this.#files.create(this.#path);
    const parts = [boundaryCodec.encode(proof)];
    const header = frameHeader({ type: FRAME_TYPES.boundary, previous: this.#chain, parts });
    this.#file.append([header, ...parts]);
    this.#file.sync();
    if (isNew) this.#files.syncDirectory(this.#directory);
    this.#chain = checksumIn(header).slice();
    this.#proofs.set(proof.closing.epoch, proof);
  }

  close(): void {
    this.#file?.close();
  }

  #read(): void {
    const file = readIntoMemory(this.#files, this.#path);
    const scanner = new FrameScanner(file, { from: 0, limit: file.size, chain: this.#chain });
    let result = scanner.next();
    for (; result.type === "frame"; result = scanner.next()) {
      const decoded = boundaryCodec.decode(result.frame.payload);
      if (!decoded.ok && decoded.reason === "unknownVersion") throw versionError("The end of an epoch");
      if (!decoded.ok) throw corruptError(`The file "${BOUNDARY_FILE}" holds an entry that cannot be decoded (${decoded.reason}).`);
      this.#chain = result.frame.checksum.slice();
      this.#proofs.set(decoded.value.closing.epoch, decoded.value);
    }
    if (result.type === "failure" && result.reason === "unknownVersion") throw versionError("The end of an epoch");
    if (containsFrame(file.read(result.offset, file.size - result.offset))) {
      throw corruptError(`The file "${BOUNDARY_FILE}" is damaged at byte ${result.offset}, with valid entries after it.`);
    }
    // V10: the sync of the last proof, or that of the file's name, may have failed.
    replaceNow(this.#files, { directory: this.#directory, name: BOUNDARY_FILE, bytes: file.read(0, result.offset) });
    this.#file = this.#files.open(this.#path);
  }
}

/** A ring buffer for one author's batches, which spares the garbage collector. Positions only grow: offset = position mod capacity. The
 *  ring does not track what is in use; the caller passes the oldest position that it still needs (SP3). */

export class Ring {
  #bytes = new Uint8Array(0);
  #end = 0;

  get bytes(): Uint8Array {
    return this.#bytes;
  }

  get capacity(): number {
    return this.#bytes.length;
  }

  /** Whether `size` bytes can be taken without overwriting the position `oldest`, which is undefined if nothing is in use. */
  fits(size: number, oldest: number | undefined): boolean {
    return size <= this.capacity && (oldest === undefined || this.#startOf(size) + size - oldest <= this.capacity);
  }

  /** Returns the position of `size` contiguous bytes. */
  take(size: number): number {
    const position = this.#startOf(size);
    this.#end = position + size;
    return position;
  }

  /** Continues in a fresh buffer. The old one is never written again, so views of it stay valid. */
  renew(capacity: number): void {
    this.#bytes = new Uint8Array(capacity);
  }

  #startOf(size: number): number {
    const left = this.capacity - (this.#end % this.capacity);
    return size <= left ? this.#end : this.#end + left;
  }
}

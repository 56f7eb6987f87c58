/** SP3: the memory of one author's batches. It hands out bytes in a circle, so the garbage collector never sees them come and go. Positions
 *  grow for ever; the offset in the buffer is the position modulo the capacity. It does not know what is in use: the caller says where the
 *  oldest bytes in use begin. */

export class Ring {
  #bytes = new Uint8Array(0);
  #end = 0;

  get bytes(): Uint8Array {
    return this.#bytes;
  }

  get capacity(): number {
    return this.#bytes.length;
  }

  /** Can `size` bytes be taken without reaching the position `oldest`? Undefined: nothing is in use. */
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

/** Reads long requests in parts, one in each turn of the event loop. Nobody knows the senders of an unread part, so later requests from the
 *  same address wait behind it, or a sender's transactions could overtake each other (FE6). Other addresses do not wait. The RPC server
 *  bounds the open requests. */

interface Unread {
  readonly count: number;
  readonly read: (start: number) => void;
  start: number;
}

export class RequestParts {
  readonly #partLength: number;
  readonly #lines = new Map<string, Unread[]>();

  /** A part has `partLength` transactions. */
  constructor(partLength: number) {
    this.#partLength = partLength;
  }

  /** Calls `read` with the start position of each part. The first call is synchronous unless another request of this address waits. */
  add(address: string, count: number, read: Unread["read"]): void {
    const request = { count, read, start: 0 };
    if (this.#lines.get(address)?.push(request) === undefined) this.#advance(address, [request]);
  }

  #advance(address: string, line: Unread[]): void {
    // Short requests share a turn, until they add up to one part.
    let readCount = 0;
    for (let next = line[0]; next !== undefined && readCount < this.#partLength; next = line[0]) {
      next.read(next.start);
      readCount += Math.min(this.#partLength, next.count - next.start);
      next.start += this.#partLength;
      if (next.start >= next.count) line.shift();
    }
    if (line.length === 0) return void this.#lines.delete(address);
    this.#lines.set(address, line);
    setImmediate(() => this.#advance(address, line));
  }
}

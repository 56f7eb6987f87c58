/** SH3: how the hub reaches a shard. Only bytes cross, so the shard may run on any thread. */

/** A shard: it handles its requests in order, and replies to some. It keeps no request, and never touches a reply again. It throws only
 *  if a check of the ledger has failed, and the node must then stop. */
export type ShardServer = (request: Uint8Array) => Uint8Array | undefined;

/** The hub's end of one `ShardServer`. Requests and replies have any length. */
export interface ShardPort {
  /** Hands over a request, without waiting for it to be handled. The hub may reuse the bytes once this returns. */
  post(request: Uint8Array): void;
  /** Blocks until the oldest reply that was not taken is there, and returns bytes that the hub may keep. Up to two replies may wait. Throws
   *  if the server has thrown or its thread has died. */
  take(): Uint8Array;
  /** The ledger has replaced its state, and no longer uses this server. */
  close(): void;
}

export interface ShardThreads {
  /** A new server for this shard, from 1. Undefined: the shard runs on the ledger's own thread. While a snapshot is restored, a shard has
   *  two servers. */
  open(shard: number): ShardPort | undefined;
}

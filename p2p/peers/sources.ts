/** Which validators a peer receives messages from by itself. A linked peer reports them with its status. A full node reports them to every
 *  peer that it has no link with, on a stream of its own (FN2). A report changes only what its sender receives, so it is believed. */

import type { Connection, Stream } from "@libp2p/interface";
import { bytesEqual } from "../../types/bytes.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import { SIGNERS_BYTES } from "../../types/limits.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import type { NetworkLimits } from "../limits.ts";
import { createDeadline, createMessageReader, endStream, writeMessage } from "../requests/stream_io.ts";
import { SOURCES_PROTOCOL } from "../wire.ts";
import type { Peer, PeerTable } from "./peer_table.ts";

/** Is the peer a full node whose only source of messages is gossip? */
export const isUnlinked = (peer: Peer): boolean => peer.identity.validator === undefined && peer.link === undefined;

/** Does `peer` depend on us for what `source` sends? A full node that has not reported yet gets everything. */
export function lacksSource(peer: Peer, source: Peer): boolean {
  const { validator } = source.identity;
  if (peer === source) return false;
  if (validator === undefined) return true;
  return peer.links === undefined ? isUnlinked(peer) : !Signers.has(peer.links, validator);
}

export interface SourceReports {
  tick(nowMs: number): void;
  /** libp2p's handler of inbound streams. Never rejects. */
  readonly serve: (stream: Stream, connection: Connection) => Promise<void>;
}

interface Report {
  readonly sources: Uint8Array;
  readonly atMs: number;
  state: "underWay" | "over" | "unsupported";
}

const DEADLINE_MS = 2_000;

export function createSourceReports(options: {
  readonly self: ValidatorIndex | undefined;
  readonly limits: Pick<NetworkLimits, "statusRepeatMs">;
  readonly peers: Pick<PeerTable, "all">;
  readonly peerOf: (connection: Connection) => Promise<Peer | undefined>;
}): SourceReports {
  const { peers, limits } = options;
  const reports = new WeakMap<Peer, Report>();

  async function send({ connection }: Peer, report: Report): Promise<void> {
    const deadline = createDeadline(DEADLINE_MS, SOURCES_PROTOCOL);
    let stream: Stream | undefined;
    try {
      stream = await connection.newStream(SOURCES_PROTOCOL, { signal: deadline.signal });
      await writeMessage(stream, report.sources, { signal: deadline.signal });
      await endStream(stream, DEADLINE_MS);
      report.state = "over";
    } catch (error) {
      report.state = error instanceof Error && error.name === "UnsupportedProtocolError" ? "unsupported" : "over";
      stream?.abort(error instanceof Error ? error : new Error(String(error)));
    } finally {
      deadline.clear();
    }
  }

  return {
    tick(atMs) {
      if (options.self !== undefined) return;
      const sources = Signers.of([...peers.all].flatMap(({ identity }) => identity.validator ?? []));
      for (const peer of peers.all) {
        const last = reports.get(peer);
        if (peer.link !== undefined || (last !== undefined && last.state !== "over")) continue;
        if (last !== undefined && bytesEqual(last.sources, sources) && atMs - last.atMs < limits.statusRepeatMs) continue;
        const report: Report = { sources, atMs, state: "underWay" };
        reports.set(peer, report);
        void send(peer, report);
      }
    },
    async serve(stream, connection) {
      const deadline = createDeadline(DEADLINE_MS, SOURCES_PROTOCOL);
      try {
        const sources = await createMessageReader(stream, SIGNERS_BYTES).next(deadline.signal);
        const peer = await options.peerOf(connection);
        if (peer === undefined || !isUnlinked(peer) || sources?.length !== SIGNERS_BYTES) throw new Error("no report of a full node");
        peer.links = sources.slice();
        await endStream(stream, DEADLINE_MS);
      } catch (error) {
        stream.abort(error instanceof Error ? error : new Error(String(error)));
      } finally {
        deadline.clear();
      }
    },
  };
}

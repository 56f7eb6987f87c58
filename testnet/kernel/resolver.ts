/** KN7: the name servers of a run. They know the nodes' names, and ignore the queries for a dead one. */

import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { addressBytesOf, dnsNameOf, IS_IPV6, RESOLVERS } from "./addresses.ts";
import type { Made } from "./network.ts";

export interface Resolver {
  /** Queries for this node's name get no response. Counts them. */
  silence(node: number): Made;
  close(): Promise<void>;
}

const DNS_PORT = 53;
/** The layout is that of RFC 1035, section 4.1. */
const HEADER_BYTES = 12;
/** AAAA or A. */
const ADDRESS_TYPE = IS_IPV6 ? 28 : 1;
const NO_SUCH_NAME = 3;
const TTL_SECONDS = 5;

export async function openResolver(nodeCount: number): Promise<Resolver> {
  const nodes = new Map(Array.from({ length: nodeCount }, (_, node) => [dnsNameOf(node), node]));
  const silenced = new Set<{ readonly node: number; ignored: number }>();

  function respond(query: Uint8Array): Uint8Array | undefined {
    const question = questionOf(query);
    if (question === undefined) return undefined;
    const node = nodes.get(question.name);
    const faults = [...silenced].filter((fault) => fault.node === node);
    for (const fault of faults) fault.ignored++;
    return faults.length > 0 ? undefined : responseOf(query, { ...question, node });
  }

  const sockets = await Promise.all(RESOLVERS.map((address) => serve(address, respond)));
  return {
    silence(node) {
      const fault = { node, ignored: 0 };
      silenced.add(fault);
      return { count: () => fault.ignored, end: () => void silenced.delete(fault) };
    },
    async close() {
      await Promise.all(sockets.map((socket) => new Promise<void>((resolve) => socket.close(resolve))));
    },
  };
}

async function serve(address: string, respond: (query: Uint8Array) => Uint8Array | undefined): Promise<Socket> {
  const socket = createSocket(IS_IPV6 ? "udp6" : "udp4", (query, from) => {
    const response = respond(query);
    // The client repeats a query whose response could not be sent.
    if (response !== undefined) socket.send(response, from.port, from.address, () => undefined);
  });
  await once(socket.bind(DNS_PORT, address), "listening");
  return socket;
}

interface Question {
  readonly name: string;
  readonly type: number;
  /** The offset after it. */
  readonly end: number;
}

function questionOf(query: Uint8Array): Question | undefined {
  const labels: string[] = [];
  let offset = HEADER_BYTES;
  for (let length = query[offset]; length !== undefined && length > 0; length = query[offset]) {
    labels.push(String.fromCharCode(...query.subarray(offset + 1, offset + 1 + length)));
    offset += 1 + length;
  }
  const end = offset + 5;
  if (end > query.length) return undefined;
  return { name: labels.join(".").toLowerCase(), type: ((query[offset + 1] ?? 0) << 8) | (query[offset + 2] ?? 0), end };
}

function responseOf(query: Uint8Array, { type, end, node }: Question & { readonly node: number | undefined }): Uint8Array {
  const address = node !== undefined && type === ADDRESS_TYPE ? addressBytesOf(node) : undefined;
  const flags = [0x81, 0x80 | (node === undefined ? NO_SUCH_NAME : 0)];
  const counts = [0, 1, 0, address === undefined ? 0 : 1, 0, 0, 0, 0];
  // A pointer to the question's name, the type, the class, the TTL and the length.
  const answer =
    address === undefined ? [] : [0xc0, HEADER_BYTES, 0, ADDRESS_TYPE, 0, 1, 0, 0, 0, TTL_SECONDS, 0, address.length, ...address];
  return Uint8Array.from([...query.subarray(0, 2), ...flags, ...counts, ...query.subarray(HEADER_BYTES, end), ...answer]);
}

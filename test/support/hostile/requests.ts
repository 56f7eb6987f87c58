/** What is sent to each kind of listener: requests and frames that are nearly right, so that they get past the first check. Each function gives the parts of
 *  one connection. */

import { concatBytes } from "../../../types/bytes.ts";
import { LINK_MESSAGE_BYTES_MAX, transactionsMessageOf } from "../../../types/rpc/order_link.ts";
import type { Prng } from "../prng.ts";
import { ascii, mutate, pick } from "./delivery.ts";

export type Requests = (prng: Prng) => readonly Uint8Array[];

const HASH = "ab".repeat(32);
/** Each `*` is replaced by one of `VALUES`. */
const PATHS = [
  ...["/", "/health", "/ready", "/metrics", "/statuses", "/nodes/*/v1/status", "/nodes/0/v1/blocks/*", "/*", "//*", "*"],
  ...["status", "genesis", "sealing", "members", "boundaries?from=*", "views?height=*", "views/latest?from=*&count=*"].map(inV1),
  ...["blocks?from=*&count=*", "blocks/*", "certificates/*", "transactions/*", `transactions/${HASH}?waitMs=*`].map(inV1),
  ...["transactions/*/details", "transactions/*/proof", `accounts/${HASH}?asset=*`, `accounts/${HASH}/history?before=*`].map(inV1),
  ...["markets/*/book?depth=*", "markets/events/*", "accounts/*/subaccounts/*", "bundles/*"].map(inV1),
  ...["events", "events?from=1", "events?from=*", "events?after=*", "events?types=*&account=*"].map(inV1),
];
const POSTED_PATHS = ["/v1/transactions", "/v1/transactions/batch", "/v1/bundles", "/control", "/account", "/nodes/0/v1/transactions"];
const VALUES = [
  "0",
  "1",
  "1",
  "-1",
  "1.5",
  "1e99",
  "60000",
  "4294967296",
  "9007199254740993",
  "",
  "%",
  "%00",
  "%ff",
  "..",
  "__proto__",
  HASH,
];
const WEB_SOCKET = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==";
const HEADERS = [
  ...["Connection: close", "Expect: 100-continue", "Expect: more"],
  ...["Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: ", "Connection: Upgrade\r\nUpgrade: ", WEB_SOCKET],
  ...["Upgrade: websocket", "Connection: Upgrade\r\nUpgrade: websocket", `${WEB_SOCKET}\r\nSec-WebSocket-Protocol: ,`],
  ...["Origin: null", "Origin: \xff", `${WEB_SOCKET}\r\nOrigin: null`, "Last-Event-ID: 999999999999999", "Last-Event-ID: 0.0"],
  ...["Content-Length: 5", "Content-Length: -1", "Transfer-Encoding: gzip", "Host: [", `Cookie: ${"a".repeat(20_000)}`],
];
const HOSTS = ["127.0.0.1:99999", "", "[", "a@127.0.0.1"];
const JSON_TEXTS = ["", "null", "{}", "[]", '{"transactions":["00"]}', '{"command":1}', '{"__proto__":{}}', "[".repeat(20_000), '"\xff'];
const OTHER_PROTOCOLS = [
  "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
  "\x16\x03\x01\x02\x00\x01",
  "CONNECT 127.0.0.1 HTTP/1.1\r\n\r\n",
  "GET /\r\n\r\n",
  "",
];

function inV1(path: string): string {
  return `/v1/${path}`;
}

function head(prng: Prng, line: string, more: readonly string[]): Uint8Array {
  const host = prng.below(12) === 0 ? pick(prng, HOSTS) : "127.0.0.1";
  const odd = prng.below(2) === 0 ? [pick(prng, HEADERS)] : [];
  return ascii([`${line} HTTP/1.1`, `Host: ${host}`, ...odd, ...more, "", ""].join("\r\n"));
}

function read(prng: Prng): Uint8Array {
  const method = prng.below(5) > 0 ? "GET" : pick(prng, ["HEAD", "OPTIONS", "TRACE", "DELETE"]);
  return head(prng, `${method} ${pick(prng, PATHS).replaceAll("*", () => pick(prng, VALUES))}`, []);
}

function post(prng: Prng): Uint8Array {
  const isJson = prng.below(2) === 0;
  const body = isJson ? ascii(pick(prng, JSON_TEXTS)) : prng.bytes(prng.below(400));
  const line = `POST ${pick(prng, POSTED_PATHS.slice(0, pick(prng, [2, POSTED_PATHS.length])))}`;
  const more = [`Content-Type: application/${isJson ? "json" : "octet-stream"}`, "Origin: http://127.0.0.1"];
  const length = pick(prng, [body.length, body.length, body.length + 9, 2 ** 32]);
  if (prng.below(2) === 0) return concatBytes([head(prng, line, [...more, `Content-Length: ${length}`]), body]);
  const chunked = head(prng, line, [...more, "Transfer-Encoding: chunked"]);
  return concatBytes([chunked, ascii(`${length.toString(16)}\r\n`), body, ascii("\r\n0\r\n\r\n")]);
}

export const httpRequests: Requests = (prng) => {
  const pipelined = (): Uint8Array => concatBytes(Array.from({ length: 12 }, () => read(prng)));
  const one = (): Uint8Array =>
    pick(prng, [read, read, read, read, post, post, post, pipelined, () => ascii(pick(prng, OTHER_PROTOCOLS))])(prng);
  return Array.from({ length: 1 + prng.below(2) }, () => mutate(prng, one()));
};

/** A frame of RFC 6455 with a mask of zeros. `first`: FIN, the reserved bits and the opcode. */
export function frame(first: number, payload: Uint8Array, declaredBytes = payload.length): Uint8Array {
  const length = Buffer.alloc(8);
  length.writeBigUInt64BE(BigInt(declaredBytes));
  const size = declaredBytes < 126 ? [0x80 | declaredBytes] : [0x80 | 127, ...length];
  return concatBytes([Uint8Array.of(first, ...size, 0, 0, 0, 0), payload]);
}

export const upgradeTo = (path: string): Uint8Array => ascii(`GET ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\n${WEB_SOCKET}\r\n\r\n`);

function badFrame(prng: Prng): Uint8Array {
  const bytes = pick(prng, [
    () => Uint8Array.of(0x82, 0),
    () => frame(prng.below(256), prng.bytes(prng.below(200))),
    () => frame(0x81, Uint8Array.of(0xff, 0xfe)),
    () => frame(0x88, pick(prng, [Uint8Array.of(3), Uint8Array.of(3, 0xee), Uint8Array.of(3, 0xe8)])),
    () => frame(0x82, prng.bytes(9), pick(prng, [2_000, 2 ** 20, 2 ** 31, 2 ** 62])),
    () => concatBytes(Array.from({ length: 200 }, () => frame(0x89, new Uint8Array(125)))),
    () => concatBytes([frame(0x02, new Uint8Array(0)), ...Array.from({ length: 200 }, () => frame(0, Uint8Array.of(1)))]),
  ])();
  return mutate(prng, bytes);
}

export const eventSocketRequests: Requests = (prng) => {
  const parts = [upgradeTo("/v1/events?from=1"), badFrame(prng)];
  return prng.below(4) === 0 ? [concatBytes(parts)] : parts;
};

/** Records that are nearly right, and then a bad frame. */
export const orderLinkRequests: Requests = (prng) => {
  const query = pick(prng, ["", "", "?acks=1", `?account=${HASH}&from=1`, "?from=*", `?account=${HASH}&from=*`, "?account=*"]);
  const transaction = (): Uint8Array => Uint8Array.of(1 + prng.below(2), ...prng.bytes(pick(prng, [0, 3, 224, 224, 2_000])));
  const records = (): Uint8Array =>
    pick(prng, [
      () => transactionsMessageOf(Array.from({ length: 1 + prng.below(40) }, transaction)),
      () => transactionsMessageOf(Array.from({ length: pick(prng, [1_024, 1_025]) }, () => new Uint8Array(0))),
      () => transactionsMessageOf([new Uint8Array(LINK_MESSAGE_BYTES_MAX - 4 + prng.below(2))]),
      () => Uint8Array.of(prng.below(10), 0xff, 0xff, 0xff),
    ])();
  const messages = Array.from({ length: 1 + prng.below(4) }, () => frame(0x82, mutate(prng, records())));
  const parts = [upgradeTo(`/v1/orders${query.replace("*", () => pick(prng, VALUES))}`), ...messages, badFrame(prng)];
  return prng.below(4) === 0 ? [concatBytes(parts)] : parts;
};

const selection = (name: string): Uint8Array => concatBytes([Uint8Array.of(name.length + 1), ascii(`${name}\n`)]);

/** libp2p's choice of protocols, and the first message of noise. */
export const peerRequests: Requests = (prng) => {
  const chosen = pick(prng, ["/noise", "/noise", "/noise", "/yamux/1.0.0", "ls", ""]);
  const noise = (length: number): Uint8Array => concatBytes([Uint8Array.of(length >> 8, length), prng.bytes(Math.min(length, 300))]);
  const parts = [concatBytes([selection("/multistream/1.0.0"), selection(chosen)]), noise(pick(prng, [32, 32, 0, 31, 65_535])), noise(168)];
  if (prng.below(8) === 0) return [pick(prng, [new Uint8Array(16).fill(0xff), read(prng), new Uint8Array(0)])];
  return parts.slice(0, 1 + prng.below(3)).map((part) => mutate(prng, part));
};

export const peerSocketRequests: Requests = (prng) => {
  if (prng.below(4) === 0) return httpRequests(prng);
  const carried = prng.below(2) === 0 ? peerRequests(prng).map((part) => frame(0x82, part)) : [];
  return [upgradeTo("/"), ...carried, badFrame(prng)];
};

/** Lines for the control socket of a testnet, none with its token. */
export const controlRequests: Requests = (prng) => {
  const hellos = ['{"token":"","follow":true}', '{"token":"\xff","conspire":true}', '{"token":"x","command":{"type":"status"}}'];
  const line = (): string => (prng.below(30) === 0 ? "x".repeat(1_100_000) : `${pick(prng, [...hellos, ...JSON_TEXTS])}\n`);
  return [mutate(prng, ascii(line() + line()))];
};

/** BR46: the routes of a bridge's end that give many proofs under one certified header. Both can wait for the state that is asked for. */

import type { TransactionHash } from "../../../../types/ids.ts";
import { tableProofCodec } from "../../../../types/modules/table_proof.ts";
import { defineRoute, parameter } from "../../../../types/rpc/route.ts";
import { encodedCertificate, encodedHeader } from "../../../../types/rpc/values.ts";
import { t } from "../../../../types/schema/index.ts";
import { PACKET_BYTES_MAX } from "./packet.ts";
import * as terms from "./terms.ts";

export const WAIT_MS_MAX = 10_000;
/** The pages of `results` or `outcomes` in one response. They hold the last 4,096 results. */
export const PAGES_MAX = Math.ceil(terms.OUTBOX_RECORDS / terms.PAGE_RESULTS) + 1;

const proof = t.hex(tableProofCodec.bytesMax);
const atLeast = (what: string) => parameter(t.integer().describe(what), { default: 0 });
const optional = (what: string) => parameter(t.integer().describe(what), { isOptional: true });
const bridge = t.text(terms.BRIDGE_NAME_BYTES_MAX).describe("the name of the bridge");
const waitMs = parameter(t.integer(0, WAIT_MS_MAX).describe("how long to wait; then the node responds with what it has"), { default: 0 });
const certified = {
  header: encodedHeader,
  certificate: encodedCertificate,
  record: proof.describe("the table proof of the entry in `bridges`"),
};
const errors = {
  moduleInactive: "the module is not active on this chain",
  notFound: "the chain has no such bridge",
  notCertified: "the node has no certified state with the bridge yet",
};

export const relayRoute = defineRoute({
  method: "GET",
  path: "/v1/bridges/:bridge/relay",
  summary: "What a relay to the other end of a bridge carries. With `waitMs` the node responds once this end has something new for it",
  parameters: {
    bridge,
    received: atLeast("`received` of the other end: the first packet to return"),
    settled: atLeast("`settled` of the other end"),
    bytesMax: parameter(t.integer(0, terms.EVIDENCE_BYTES_MAX).describe("the space for proofs and packets"), {
      default: terms.EVIDENCE_BYTES_MAX,
    }),
    waitMs,
  },
  response: t.object({
    ...certified,
    results: t.hex(terms.OUTBOX_RECORDS).describe("one byte for each packet from `acknowledged` up to `received` of this end"),
    first: t.integer().describe("the number of the first of `packets`"),
    previous: t.hash.describe("the head of the packets before it"),
    packets: t.list(t.hex(PACKET_BYTES_MAX), terms.RELAY_PACKETS_MAX),
    next: proof.describe("the table proof of the entry in `outbox` that follows `packets`; empty if none is needed"),
  }),
  errors,
});

export const ENTRY_TABLES = ["tickets", "results", "outcomes", "routes", "outbox"] as const;
export type EntryTable = (typeof ENTRY_TABLES)[number];
/** The field that follows `bridge` in the key of each. */
export const ENTRY_KEYS = { tickets: "slot", results: "page", outcomes: "page", routes: "asset", outbox: "packet" } as const;

export const proofsRoute = defineRoute({
  method: "GET",
  path: "/v1/bridges/:bridge/proofs",
  summary:
    "One end of a bridge under one state root. With `waitMs` the node responds once it has reached `height`, `received` and `settled`",
  parameters: {
    bridge,
    height: atLeast("a block that the state should include"),
    received: atLeast("how many packets it should have run"),
    settled: atLeast("how many of its own packets should have their results"),
    transaction: parameter(t.id<TransactionHash>().describe("adds the ticket of the packet that it has sent"), { isOptional: true }),
    results: optional("adds the results of the peer's packets from this one on"),
    outcomes: optional("adds the results of this end's packets from this one on"),
    outbox: optional("adds this packet, or else the first later one that waits for its result"),
    routes: parameter(t.bool.describe("adds all routes"), { default: false }),
    waitMs,
  },
  response: t.object({
    ...certified,
    entries: t.list(
      t.object({ table: t.literal(...ENTRY_TABLES), key: t.integer().describe("the field of the key that follows `bridge`"), proof }),
      2 + 2 * PAGES_MAX + terms.BRIDGE_ROUTES_MAX,
    ),
  }),
  errors,
});

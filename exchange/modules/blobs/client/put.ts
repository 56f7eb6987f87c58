/** DA2, DA3: announces a blob, has a node send its chunks to the validators, and submits their certificate. */

import { type Answer, malformed } from "../../../../client/http.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, orThrow } from "../../../../client/modules/errors.ts";
import type { ModuleClient, OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import type { CallRoute } from "../../../../client/route_caller.ts";
import type { blobs } from "../api.ts";
import type { ChunkTree } from "../crypto/chunk_tree.ts";
import { type ErasureCode, encodeBlob } from "../crypto/coding.ts";
import { type Announcement, announcementIn, decodeCertificate } from "../wire/announcement.ts";
import { CHUNKS_MAX, DATA_CHUNKS, VALIDATORS_MIN } from "../wire/layout.ts";
import { putRoute } from "../wire/routes.ts";
import { requestPieces } from "./requests.ts";

/** A blob that a quorum has stored, and that stands in its namespace. */
export interface StoredBlob extends Announcement {
  /** Of the transaction with the certificate. */
  readonly receipt: Receipt;
}

export interface Writer {
  readonly client: Client;
  readonly raw: ModuleClient<typeof blobs>;
  readonly code: ErasureCode;
}

interface Announced {
  readonly name: string;
  readonly size: number;
  readonly tree: ChunkTree;
  readonly receipt: Receipt;
  readonly certifyMs: number;
}

/** The validators may change between the status and the announcement. */
const ANNOUNCEMENTS_MAX = 3;
/** Added to the deadline of the request, during which the node waits for the validators' disks. */
const DISPERSAL_MS = 15_000;
/** Of 100 events: more announcements than a block holds. */
const PAGES_MAX = 1_000;
const WHAT = "The blob was not announced";

export async function put(writer: Writer, blob: { name: string; data: Uint8Array }, options: OperationOptions): Promise<StoredBlob> {
  const { client, raw } = writer;
  const { signal } = options;
  const announced = await announce(writer, blob, options);
  const number = await numberOf(raw, announced.receipt, signal);
  const { certificate, announcement } = await requestPieces(client, {
    what: `Blob ${number} is announced and paid for, but not stored`,
    ask: (call) => disperse(call, { ...announced, number, sender: client.account }, signal),
    patienceMs: announced.certifyMs,
    minHeight: announced.receipt.height,
    signal,
  });
  // Anybody may send the certificate, and the node that collected it may have done so.
  const receipt = await client.send([raw.operations.certify({ certificate })], { ...options, sealed: false }).catch((error: unknown) => {
    if (error instanceof ClientError && error.reason === "alreadyCertified" && error.receipt !== undefined) return error.receipt;
    throw error;
  });
  return { ...announcement, receipt };
}

/** The announcement needs no proof, since the certificate names it. */
async function announce(writer: Writer, { name, data }: { name: string; data: Uint8Array }, options: OperationOptions): Promise<Announced> {
  const { client, raw, code } = writer;
  for (let count = 1; ; count++) {
    const { value: status } = orThrow(await raw.status({}, { signal: options.signal }), { what: WHAT, type: "notSent" });
    if (status === undefined || status.pieces <= DATA_CHUNKS || status.pieces > CHUNKS_MAX) {
      const advice = `Blobs need at least ${VALIDATORS_MIN} validators. Send the data as an entry of the namespace instead.`;
      throw new ClientError(`${WHAT} (tooFewValidators). ${advice}`, { type: "notSent", reason: "tooFewValidators", advice });
    }
    const tree = encodeBlob(code, data, status.pieces);
    const operation = raw.operations.announce({ name, root: tree.root, size: data.length, epoch: status.epoch });
    try {
      const receipt = await client.send([operation], { sealed: false, ...options, prove: false });
      return { name, size: data.length, tree, receipt, certifyMs: status.certifyMs };
    } catch (error) {
      if (!(error instanceof ClientError) || error.reason !== "wrongEpoch" || count === ANNOUNCEMENTS_MAX) throw error;
    }
  }
}

async function numberOf(raw: Writer["raw"], { hash, height }: Receipt, signal: AbortSignal | undefined): Promise<number> {
  const what = `The blob is announced in block ${height}, but its number cannot be read`;
  for (let before: string | undefined, count = 0; count < PAGES_MAX; count++) {
    const { value: page } = orThrow(await raw.events.announced({ height, before, count: 100 }, { signal }), { what });
    const event = page.events.find(({ transaction }) => transaction === hash);
    if (event !== undefined) return event.fields.number;
    before = page.next;
    if (before === undefined) break;
  }
  const advice = 'Use a node that has "rpc.history" on, and put the blob again.';
  throw new ClientError(`${what} (noHistory). ${advice}`, { type: "read", reason: "noHistory", advice });
}

/** The chain checks the certificate's signature. This checks that it is about our blob, as the number was only a node's word. */
async function disperse(
  call: CallRoute,
  ours: Announced & { readonly number: number; readonly sender: string | undefined },
  signal: AbortSignal | undefined,
): Promise<Answer<{ readonly certificate: Uint8Array; readonly announcement: Announcement }>> {
  const { number, name, sender, size, tree } = ours;
  const body = { contentType: "application/octet-stream", bytes: tree.data };
  const answer = await call(putRoute, { number }, { body, waitMs: DISPERSAL_MS, signal });
  if (!answer.ok) return answer;
  const { certificate } = answer.value;
  const message = decodeCertificate(certificate)?.message;
  const signed = message && announcementIn(message);
  const isOurs = signed?.number === number && signed.name === name && signed.sender === sender && signed.size === size;
  if (!isOurs || signed.root !== tree.root) return malformed("the certificate is not that of this blob");
  return { ok: true, value: { certificate, announcement: signed } };
}

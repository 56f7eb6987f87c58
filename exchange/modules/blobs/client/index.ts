/** `createClient(…).use(blobs(code))`: stores data in chunks at the validators, rebuilds it and samples it. The methods throw
 *  ClientError. */

import { type Answer, malformed } from "../../../../client/http.ts";
import type { ClientExtension } from "../../../../client/modules/client.ts";
import { ClientError, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { OperationOptions, ReadOptions } from "../../../../client/modules/interface.ts";
import type { CallRoute } from "../../../../client/route_caller.ts";
import { bytesOf, nameOf } from "../../../../modules/namespaces/client/input.ts";
import { blobs as api } from "../api.ts";
import { type ErasureCode, rebuildBlob } from "../crypto/coding.ts";
import { CODE_PACKAGE, CODE_VERSION, type ReedSolomonLibrary, reedSolomonOf } from "../crypto/reed_solomon.ts";
import { provenRunsOf, SERVED_BYTES_MAX } from "../crypto/runs.ts";
import { type Announcement, blobOfEntry } from "../wire/announcement.ts";
import { BLOB_BYTES_MAX } from "../wire/layout.ts";
import { getRoute } from "../wire/routes.ts";
import { announcementOf } from "./light.ts";
import { put, type StoredBlob, type Writer } from "./put.ts";
import { requestPieces } from "./requests.ts";
import { asBytes, askSamples, drawIndices, type SampleOptions, type Sampling } from "./sampling.ts";

export type { StoredBlob };

/** What `import * as native from "@typeberry/native"` gives, or an erasure code that is loaded already. */
export type BlobCode = { readonly init: { reedSolomon(): Promise<unknown> }; readonly reedSolomon: ReedSolomonLibrary } | ErasureCode;

/** A blob's record, proven under a certified state root. */
export interface BlobView extends Announcement {
  readonly isCertified: boolean;
  /** Validators keep the chunks until this time, and longer if the chain halts. */
  readonly keptUntilMs: number;
  /** The record is that after this block. */
  readonly height: number;
}

/** What every reader of a blob gets, whichever chunks it had. */
export interface BlobContent {
  readonly blob: Announcement;
  /** Empty if the blob is void. */
  readonly data: Uint8Array;
  /** Its sender did not encode it correctly. */
  readonly isVoid: boolean;
}

/** What `use(blobs(code))` adds to a client. */
export interface BlobsClient {
  /** Pays for a blob of up to 1 MiB in a namespace that the sender may write. Resolves once its certificate is final. */
  put(name: string, data: Uint8Array | string, options?: OperationOptions): Promise<StoredBlob>;
  /** Rebuilds a certified blob from proven chunks. It takes a number, or what `put` or `ofEntry` returned. */
  get(blob: number | Announcement, options?: ReadOptions): Promise<BlobContent>;
  /** Verifies chunks that it draws at random, and throws unless a node sends all of them. It needs no erasure code. */
  sample(blob: number | Announcement, options?: ReadOptions & SampleOptions): Promise<Sampling>;
  /** Undefined: it is proven that there is no such blob, or that its time is over. */
  show(number: number, options?: ReadOptions): Promise<BlobView | undefined>;
  /** The blob that an entry from `namespace.follow` stands for. Undefined for any other entry. */
  ofEntry(entry: { readonly bundleHash: string; readonly data: Uint8Array }): Announcement | undefined;
}

/** For how long nodes that are busy are asked again. */
const PATIENCE_MS = 30_000;

/** The extension for data availability: `createClient(options).use(blobs(native))`. `put` and `get` need the erasure code. */
export const blobs = (given?: BlobCode): ClientExtension<"blobs", BlobsClient> => ({
  name: "blobs",
  extend(client) {
    const raw = client.use(api).blobs;
    let loading: Promise<ErasureCode> | undefined;
    const loadCode = (): Promise<ErasureCode> => (loading ??= codeOf(given));
    return {
      async put(name, content, options = {}) {
        const data = bytesOf(content);
        if (data.length === 0 || data.length > BLOB_BYTES_MAX)
          throw inputError(`A blob has 1 to ${BLOB_BYTES_MAX} bytes, not ${data.length}. Split larger data.`);
        return put({ client, raw, code: await loadCode() }, { name: nameOf(name), data }, options);
      },
      async get(which, options = {}) {
        const code = await loadCode();
        const blob = await certified(raw, which, options);
        const ask = (call: CallRoute) => askContent(call, { code, blob }, options.signal);
        return requestPieces(client, { ...options, what: `Blob ${blob.number} cannot be rebuilt`, ask, patienceMs: PATIENCE_MS });
      },
      async sample(which, options = {}) {
        const blob = await certified(raw, which, options);
        const drawn = { blob, indices: drawIndices(blob) };
        const ask = (call: CallRoute) => askSamples(call, drawn, options);
        return requestPieces(client, { ...options, what: `The sampling of blob ${blob.number} failed`, ask, patienceMs: PATIENCE_MS });
      },
      show: (number, options) => prove(raw, number, options),
      ofEntry: blobOfEntry,
    };
  },
});

async function codeOf(given: BlobCode | undefined): Promise<ErasureCode> {
  if (given !== undefined && "parityOf" in given) return given;
  if (typeof given?.init?.reedSolomon !== "function")
    throw inputError(`Add ${CODE_PACKAGE}@${CODE_VERSION} to your project, import * as native from it, and write use(blobs(native)).`);
  await given.init.reedSolomon();
  return reedSolomonOf(given.reedSolomon);
}

async function prove(raw: Writer["raw"], number: unknown, options: ReadOptions | undefined): Promise<BlobView | undefined> {
  if (typeof number !== "number" || !Number.isSafeInteger(number) || number < 1)
    throw inputError(`A blob's number is a whole number from 1, not ${show(number)}.`);
  const { minHeight, signal } = options ?? {};
  const { value, height } = orThrow(await raw.records.prove({ number }, { minHeight, signal }), {
    what: `Blob ${number} cannot be proven`,
  });
  return value && { ...announcementOf({ ...value, number }), isCertified: value.isCertified, keptUntilMs: value.keptUntilMs, height };
}

async function certified(raw: Writer["raw"], which: number | Announcement, options: ReadOptions): Promise<Announcement> {
  if (typeof which === "object" && typeof which?.root === "string") return announcementOf(which);
  const record = await prove(raw, which, options);
  if (record?.isCertified === true) return announcementOf(record);
  const [reason, advice] =
    record === undefined
      ? ["blobNotFound", "No blob has this number, or validators no longer keep it."]
      : ["blobNotCertified", "It is announced, but no quorum has signed for its pieces yet."];
  throw new ClientError(`Blob ${show(which)} cannot be read (${reason}). ${advice}`, { type: "read", reason, advice });
}

async function askContent(
  call: CallRoute,
  { code, blob }: { readonly code: ErasureCode; readonly blob: Announcement },
  signal: AbortSignal | undefined,
): Promise<Answer<BlobContent>> {
  const answer = await call(getRoute, { number: blob.number }, { bytesMax: SERVED_BYTES_MAX, read: asBytes, signal });
  if (!answer.ok) return answer;
  const trees = provenRunsOf(blob, answer.value);
  const rebuilt = trees && rebuildBlob(code, blob, trees);
  if (rebuilt === undefined || rebuilt.type === "tooFewPieces") return malformed(`it did not send enough pieces of blob ${blob.number}`);
  return { ok: true, value: { blob, isVoid: rebuilt.type === "void", data: rebuilt.type === "void" ? new Uint8Array(0) : rebuilt.data } };
}

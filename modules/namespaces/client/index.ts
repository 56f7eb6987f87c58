/** `createClient(…).use(namespace)`: appends to the logs that the chain orders for rollups, and follows them. The methods throw
 *  ClientError. */

import type { ClientExtension } from "../../../client/modules/client.ts";
import { checkKeys, inputError, orThrow } from "../../../client/modules/errors.ts";
import type { ModuleOperation, OperationOptions, ProvenReadOptions, Receipt } from "../../../client/modules/interface.ts";
import { idOf } from "../../../client/modules/session.ts";
import type { AccountId } from "../../../types/ids.ts";
import { ANYBODY, namespaces as api } from "../api.ts";
import { bundleHashOf, dataHashOf } from "../crypto/namespace_log.ts";
import { DATA_BYTES_MAX, dataBytesOf, encodeParts, PARTS_MAX, type Part } from "../wire/parts.ts";
import { follow, type NamespaceEntry, type NamespaceFollowOptions } from "./follow.ts";
import { bytesOf, nameOf } from "./input.ts";

export type { NamespaceEntry, NamespaceFollowOptions };

/** Data for one namespace. Text is sent as UTF-8. */
export interface NamespacePart {
  readonly name: string;
  readonly data: Uint8Array | string;
}

/** A namespace's record, proven under a certified state root. */
export interface NamespaceView {
  readonly name: string;
  /** The account that opened it. It has no rights that others lack. */
  readonly owner: AccountId;
  /** Undefined: anybody may append. */
  readonly writer: AccountId | undefined;
  readonly count: number;
  /** The running hash over all entries. */
  readonly head: string;
  /** The record is that after this block. */
  readonly height: number;
}

/** What `use(namespace)` adds to a client. */
export interface NamespaceClient {
  /** Opens a namespace for one writer, or for everybody. The chain's deposit stays locked, and the writer cannot be changed. */
  open(request: { readonly name: string; readonly writer?: string | undefined }, options?: OperationOptions): Promise<Receipt>;
  /** Appends one entry of at most 48 KiB. It is sealed if the chain can seal, unless `sealed` is false. */
  send(name: string, data: Uint8Array | string, options?: OperationOptions): Promise<Receipt>;
  /** Appends 1 to 16 parts with at most 48 KiB in all: each to its namespace, or none. */
  bundle(parts: readonly NamespacePart[], options?: OperationOptions): Promise<Receipt>;
  /** The same unsent, for `client.send`, which takes several bundles, or a bundle and a payment. */
  operation(parts: readonly NamespacePart[]): ModuleOperation;
  /** The `bundleHash` that the entries of these parts have. */
  bundleHash(parts: readonly NamespacePart[]): string;
  /** Undefined: it is proven that there is no such namespace. */
  show(name: string, options?: ProvenReadOptions): Promise<NamespaceView | undefined>;
  /** Yields the entries in order, each only after it is verified, and waits for more. It passes over a node that lies or has pruned, and
   *  waits out later outages. If no node is left, the error's reason is "wrongEntries" or "pruned". */
  follow(name: string, options?: NamespaceFollowOptions): AsyncGenerator<NamespaceEntry, void, undefined>;
}

/** The extension for rollups: `createClient(options).use(namespace)`. */
export const namespace: ClientExtension<"namespace", NamespaceClient> = {
  name: "namespace",
  extend(client, { nodes }) {
    const raw = client.use(api).namespaces;
    const operation: NamespaceClient["operation"] = (parts) => raw.operations.sequence({ parts: encodeParts(partsOf(parts)) });
    return {
      async open(request, options) {
        checkKeys(request, ["name", "writer"], 'open({ name: "my-rollup" })');
        const writer = request.writer === undefined ? ANYBODY : idOf(request.writer, "writer");
        if (request.writer !== undefined && writer === ANYBODY) throw inputError("To let anybody append, leave `writer` out.");
        return client.send([raw.operations.open({ name: nameOf(request.name), writer })], options);
      },
      send: async (name, data, options) => client.send([operation([{ name, data }])], options),
      bundle: async (parts, options) => client.send([operation(parts)], options),
      operation,
      bundleHash: (parts) => bundleHashOf(partsOf(parts).map(({ name, data }) => ({ name, dataHash: dataHashOf(data) }))),
      async show(name, options) {
        const { value, height } = orThrow(await raw.logs.prove({ name: nameOf(name) }, options), { what: "The namespace cannot be read" });
        if (value === undefined) return undefined;
        const { owner, writer, count, head } = value;
        return { name, owner, writer: writer === ANYBODY ? undefined : writer, count, head, height };
      },
      follow: (name, options = {}) => follow({ client, logs: raw.logs, name: nameOf(name), nodeCount: nodes.inOrder().length }, options),
    };
  },
};

function partsOf(given: readonly NamespacePart[]): readonly Part[] {
  if (!Array.isArray(given as unknown) || given.length === 0 || given.length > PARTS_MAX)
    throw inputError(`A bundle is a list of 1 to ${PARTS_MAX} parts, such as [{ name: "my-rollup", data }].`);
  const parts = given.map((part) => {
    checkKeys(part, ["name", "data"], '{ name: "my-rollup", data }');
    return { name: nameOf(part.name), data: bytesOf(part.data) };
  });
  const bytes = dataBytesOf(parts);
  if (bytes > DATA_BYTES_MAX)
    throw inputError(`The data has ${bytes} bytes, and one operation carries ${DATA_BYTES_MAX}. Send it in pieces.`);
  return parts;
}

/** One end of a bridge, read through a client of its chain. `proveEnd` returns only what that chain's validators have certified. */

import "../../../../client/codecs.ts";

import type { ChainTrust } from "../../../../client/certified_header.ts";
import { validatorsOf } from "../../../../client/genesis.ts";
import { isNotFound, lacksRoute, type RpcFailure } from "../../../../client/http.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import { type Failure, fail, unanswered, withAdvice } from "../../../../client/modules/failures.ts";
import type { ModuleClient } from "../../../../client/modules/interface.ts";
import { nextSetOf } from "../../../../crypto/boundary.ts";
import { verifyTableProof } from "../../../../crypto/table_proof.ts";
import type { BlockHeader } from "../../../../types/blocks/block.ts";
import { type BoundaryProof, boundaryCodec } from "../../../../types/blocks/boundary.ts";
import { Epoch, type StateRoot } from "../../../../types/ids.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { ArgumentsOf, ResponseOf } from "../../../../types/rpc/route.ts";
import { bridges as api, type BridgeRecord } from "../api.ts";
import { ENTRY_KEYS, type EntryTable, proofsRoute } from "../wire/routes.ts";
import { BRIDGE_NAME_BYTES_MAX, isBridgeName } from "../wire/terms.ts";

export interface End {
  readonly bridge: string;
  readonly client: Client;
  readonly raw: ModuleClient<typeof api>;
}

/** The entries that a response had, by the field of their keys that follows `bridge`. */
export type Entries = { readonly [T in EntryTable]: ReadonlyMap<number, Values<(typeof api.tables)[T]["value"]["fields"]>> };

export interface ProvenEnd extends Entries {
  readonly record: BridgeRecord;
  /** Its `executedHeight` is that of the state. */
  readonly header: BlockHeader;
  /** The encoded header, certificate and proofs. */
  readonly shown: ResponseOf<typeof proofsRoute>;
}

export type EndQuestion = Omit<ArgumentsOf<typeof proofsRoute>, "bridge"> & { readonly signal?: AbortSignal | undefined };

/** How long a node is asked to hold one request. A node that hides updates holds its client back no longer than this. */
export const WAIT_MS = 2_000;
export const READ = { what: "The bridge could not be read" } as const;

export function endOf(client: Client, bridge: string): End {
  if (typeof bridge !== "string" || !isBridgeName(bridge)) {
    const rule = `a small letter, then at most ${BRIDGE_NAME_BYTES_MAX - 1} small letters, digits or hyphens`;
    throw inputError(`A bridge's name is ${rule}, unlike ${show(bridge)}.`);
  }
  if (typeof client?.read !== "function") throw inputError("Give a client of the other chain, as in `createClient({ url })`.");
  return { bridge, client, raw: client.use(api).bridges };
}

/** The record as one node has executed it, with the height of that state. Throws ClientError "bridgeNotFound". */
export async function readRecord({ bridge, client, raw }: End, signal?: AbortSignal): Promise<BridgeRecord & { readonly at: number }> {
  const { value, height } = orThrow(await raw.bridges.get({ bridge }, { signal }), READ);
  if (value !== undefined) return { ...value, at: height };
  const chain = (await client.chain()).chainId.slice(0, 8);
  throw refusal("bridgeNotFound", `Chain ${chain}… has no bridge "${bridge}". Its venue opens one with \`sealstone bridge open\`.`);
}

/** BR46: with `height`, the state includes that block. `received` and `settled` only make the node wait. */
export function proveEnd({ bridge, client }: End, { signal, ...question }: EndQuestion = {}): Promise<ProvenEnd> {
  const { height = 0, waitMs = height > 0 ? WAIT_MS : 0 } = question;
  return client.read<ProvenEnd>(
    async (_, call, light) => {
      const answer = await call(proofsRoute, { ...question, bridge, waitMs }, { waitMs, signal });
      if (!answer.ok) return failureOf(answer.failure);
      const certified = await light.verifyStateRoot(answer.value);
      if (!certified.ok) return withAdvice(certified);
      const { value: root, header } = certified;
      if (header.executedHeight < height) return fail("behind");
      const [record, entries] = [recordOf(bridge, root, answer.value.record), entriesOf(bridge, root, answer.value.entries)];
      if (record === undefined || entries === undefined || (question.routes === true && entries.routes.size !== record.routeCount))
        return fail("wrongRoot");
      return { ok: true, value: { ...entries, record, header, shown: answer.value } };
    },
    { signal },
  );
}

/** A node that is busy is asked again, like one that is behind. */
export function failureOf(failure: RpcFailure): Failure {
  const failed = unanswered(failure);
  return failure.type === "refused" && failure.code === "busy" ? fail("behind", failed.advice) : failed;
}

export function recordOf(bridge: string, root: StateRoot, proof: Uint8Array): BridgeRecord | undefined {
  const result = verifyTableProof({ api, table: api.tables.bridges, key: { bridge }, root, proof });
  return result.ok ? (result.value as BridgeRecord | undefined) : undefined;
}

function entriesOf(bridge: string, root: StateRoot, shown: ProvenEnd["shown"]["entries"]): Entries | undefined {
  const entries = { tickets: new Map(), results: new Map(), outcomes: new Map(), routes: new Map(), outbox: new Map() };
  for (const { table: name, key: number, proof } of shown) {
    const [table, key] = [api.tables[name], { bridge, [ENTRY_KEYS[name]]: number }];
    const result = table.key.check(key) === undefined ? verifyTableProof({ api, table, key, root, proof }) : undefined;
    if (result?.ok !== true || result.value === undefined) return undefined;
    entries[name].set(number, result.value);
  }
  return entries;
}

/** The proof of the end of an epoch, unverified. Undefined: by the node's word, that epoch has not ended. */
export async function boundaryOf(client: Client, epoch: number, signal?: AbortSignal): Promise<BoundaryProof | undefined> {
  const [bytes] = await client.read<readonly Uint8Array[]>(
    async (rpc) => {
      const answer = await rpc.boundaries(Epoch.of(epoch), { signal });
      // A chain whose validator set is fixed refuses the request, and its one epoch never ends.
      return isNotFound(answer) || lacksRoute(answer) ? { ok: true, value: [] } : answer;
    },
    { signal },
  );
  const decoded = bytes && boundaryCodec.decode(bytes);
  return decoded?.ok === true && decoded.value.closing.epoch === epoch ? decoded.value : undefined;
}

/** The validators of an epoch; undefined if the chain has no such epoch. A set between the genesis and the client's own checkpoint is the
 *  node's word, since the client trusts nothing that could prove it (CL9). */
export async function validatorsAt(client: Client, epoch: number, signal?: AbortSignal): Promise<ChainTrust | undefined> {
  const { chainId, genesis } = await client.chain();
  if (epoch < genesis.epoch) return undefined;
  const known = await client.read<ChainTrust | "retiredSet" | "wrongEpoch">(
    async (_rpc, _call, light) => {
      const answer = await light.validatorsAt(Epoch.of(epoch));
      if (answer.ok) return { ok: true, value: answer.trust };
      return answer.reason === "retiredSet" || answer.reason === "wrongEpoch" ? { ok: true, value: answer.reason } : withAdvice(answer);
    },
    { signal },
  );
  if (known !== "retiredSet") return known === "wrongEpoch" ? undefined : known;
  const before = epoch === genesis.epoch ? undefined : await boundaryOf(client, epoch - 1, signal);
  const validators = epoch === genesis.epoch ? validatorsOf(genesis) : before && nextSetOf(before);
  return validators && { chainId, validators };
}

/** For what the SDK finds wrong before anything is signed. */
export const refusal = (reason: string, advice: string): ClientError => new ClientError(advice, { type: "notSent", reason, advice });

export function ignoreClientError(error: unknown): undefined {
  if (!(error instanceof ClientError)) throw error;
}

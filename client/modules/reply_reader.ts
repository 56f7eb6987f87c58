/** RE5: asks the nodes for the replies of one transaction, and verifies them. Only a client that needs a reply loads this file. */

import { verifyReplies } from "../../crypto/reply_proof.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { operationRunsOf } from "../../types/modules/long_operation.ts";
import { replyRouteOf, type ShownReply } from "../../types/rpc/reply_route.ts";
import { t } from "../../types/schema/index.ts";
import { OPERATION_CODES } from "../../types/transactions/result_codes.ts";
import { signedTransactionCodec } from "../../types/transactions/transaction.ts";
import { verifyHeader } from "../certified_header.ts";
import { rememberingBls } from "../runtime_bls.ts";
import { type Failure, fail, unanswered, withAdvice } from "./failures.ts";
import type { Receipt } from "./interface.ts";
import type { Node } from "./nodes.ts";
import type { Session } from "./session.ts";
import type { EncodedOperations } from "./transactions.ts";

interface Wanted {
  readonly result: Pick<Receipt, "hash" | "height" | "proven" | "part" | "status">;
  readonly apis: readonly ModuleApi[];
  /** The operations that must have a reply. Undefined if only `bytes` can tell. */
  readonly due: EncodedOperations["parts"] | undefined;
  readonly bytes: Uint8Array;
  readonly signal: AbortSignal | undefined;
}

type Shown = { readonly ok: true; readonly replies: readonly ShownReply[] } | Failure;
/** The slots count from the call's first. */
type Read = { readonly ok: true; readonly bySlot: ReadonlyMap<number, unknown> } | Failure;

export function createReplyReader({ nodes }: Session): (wanted: Wanted) => Promise<Read> {
  /** The calls of a joined transaction share one request. */
  const underWay = new Map<string, Promise<Shown>>();

  function askShared(api: ModuleApi, { result }: Wanted): Promise<Shown> {
    const key = `${api.id} ${result.hash} ${result.height} ${result.proven}`;
    const asking = underWay.get(key) ?? nodes.ask((node) => askNode(node, { api, result }), undefined).finally(() => underWay.delete(key));
    underWay.set(key, asking);
    return asking;
  }

  async function read(api: ModuleApi, wanted: Wanted): Promise<Read> {
    const { result, signal } = wanted;
    const shown = await untilAborted(askShared(api, wanted), signal);
    if (!shown.ok) return shown;
    const own = decode(shown, api, wanted);
    // That node may have left this call's reply out.
    return own.ok ? own : nodes.ask(async (node) => decode(await askNode(node, { api, result, signal }), api, wanted), signal);
  }

  return async (given) => {
    const wanted = { ...given, due: given.due ?? dueIn(given) };
    const bySlot = new Map<number, unknown>();
    for (const api of wanted.apis) {
      if (wanted.due?.some((part) => part.api === api) === false) continue;
      const own = await read(api, wanted);
      if (!own.ok) return own;
      for (const [slot, reply] of own.bySlot) bySlot.set(slot, reply);
    }
    return { ok: true, bySlot };
  };
}

/** Undefined for an encrypted transaction, whose bytes do not show its operations. */
function dueIn({ bytes, apis, result: { part, status } }: Wanted): Wanted["due"] {
  const open = signedTransactionCodec.decode(bytes);
  if (!open.ok) return undefined;
  return operationRunsOf(open.value.payload.operations).flatMap(({ first: slot, long }) => {
    const api = apis.find(({ id }) => id === long?.module);
    const first = slot - (part?.first ?? 0);
    const hasReply = api !== undefined && long !== undefined && schemaOf(api, long.operation) !== undefined;
    return hasReply && status.operationCodes[first] === OPERATION_CODES.ok ? { first, api } : [];
  });
}

async function askNode(
  { call, light }: Node,
  { api, result, signal }: { readonly api: ModuleApi; readonly result: Wanted["result"]; readonly signal?: AbortSignal | undefined },
): Promise<Shown> {
  const { hash: transaction, height } = result;
  const prove = result.proven === "none" ? 0 : 1;
  const answer = await call(replyRouteOf(api), { transaction, height, prove, fast: 1 }, { signal });
  if (!answer.ok) return unanswered(answer.failure);
  const { replies, proof } = answer.value;
  if (prove === 0 || replies.length === 0) return { ok: true, replies };
  if (proof === undefined) return fail("malformedProof");
  // A reply never changes, so a header of any age proves it, unless it is from before that block.
  const known = await light.trustOf(proof);
  if (!known.ok) return withAdvice(known);
  const header = verifyHeader(proof, { ...known.trust, bls: rememberingBls(known.trust.bls) });
  if (typeof header === "string") return fail(header);
  // Validators that had been replaced by then could otherwise invent it.
  if (header.executedHeight < height) return fail("otherBlock");
  const isProven = verifyReplies({ root: header.executedRoot, api, transaction, height, replies, proof });
  return isProven ? { ok: true, replies } : fail("wrongRoot");
}

function decode(shown: Shown, api: ModuleApi, { result, due }: Wanted): Read {
  if (!shown.ok) return shown;
  const bySlot = new Map<number, unknown>();
  for (const { slot, operation, json } of shown.replies) {
    const own = slot - (result.part?.first ?? 0);
    // An operation may have a reply only in a later version than this program's.
    const schema = schemaOf(api, operation);
    if (own < 0 || own >= result.status.operationCodes.length || schema === undefined) continue;
    const reply = schema.read(parsed(json));
    if (reply === undefined) return fail("otherDeclaration", "The reply does not have the shape that this program declares for it.");
    bySlot.set(own, reply);
  }
  const isMissing = due?.some((part) => part.api === api && !bySlot.has(part.first)) === true;
  return isMissing ? fail("malformedProof", "The node left the reply out. Use another node.") : { ok: true, bySlot };
}

const schemas = new WeakMap<ModuleApi, readonly (ReturnType<typeof t.object> | undefined)[]>();

function schemaOf(api: ModuleApi, operation: number) {
  const all = schemas.get(api) ?? Object.keys(api.operations).map((name) => api.replies?.[name] && t.object(api.replies[name]));
  schemas.set(api, all);
  return all[operation];
}

function parsed(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}

function untilAborted(asking: Promise<Shown>, signal: AbortSignal | undefined): Promise<Shown> {
  if (signal === undefined) return asking;
  return new Promise((resolve, reject) => {
    const abort = (): void => resolve(unanswered({ type: "aborted" }));
    if (signal.aborted) abort();
    signal.addEventListener("abort", abort, { once: true });
    asking.then(resolve, reject).finally(() => signal.removeEventListener("abort", abort));
  });
}

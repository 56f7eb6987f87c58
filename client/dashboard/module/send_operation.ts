/** Signs and sends one operation of a module, in the worker, and waits for the proof of its result. The seed is not kept. */

import type { Values } from "../../../types/modules/declaration.ts";
import type { DeclarationJson } from "../../../types/modules/declaration_json.ts";
import { writeOutput } from "../../../types/modules/output.ts";
import type { JsonObject } from "../../json.ts";
import { createClient } from "../../modules/client.ts";
import type { OperationMethod } from "../../modules/interface.ts";
import { createReplyReader } from "../../modules/reply_reader.ts";
import { signerOf } from "../proof/signer_of.ts";
import type { Node } from "../proof/worker.ts";
import type { Done } from "../session.ts";
import { apiOf } from "./row_proof.ts";

export interface OperationTask {
  readonly type: "operation";
  readonly declaration: DeclarationJson;
  readonly name: string;
  readonly values: Values;
  readonly seed: string;
}

export interface Sent extends Done {
  /** Absent if nothing was signed. */
  readonly hash?: string;
  /** It has no result, and may still get one. */
  readonly isPending?: boolean;
  /** The validators have certified the result. */
  readonly isProven?: boolean;
  /** As JSON. It is as proven as the result. */
  readonly reply?: JsonObject;
}

export async function sendOperation(
  { declaration, name, values, seed }: OperationTask,
  { urls, chainId, checkpoint }: Node,
): Promise<Sent> {
  const account = signerOf({ type: "seed", seed });
  if (account === undefined) return { isDone: false, text: "A seed has 64 hex digits." };
  const api = apiOf(declaration);
  const client = createClient({ url: urls, chainId, checkpoint, account, orderLinks: false });
  const result = await (client.use(api)[api.name] as unknown as Readonly<Record<string, OperationMethod>>)[name]?.(values);
  if (result === undefined) return { isDone: false, text: `There is no operation ${name}.` };
  if (result.type === "notSent") return { isDone: false, text: `Not sent: ${result.advice}` };
  if (result.type === "executed") {
    const text = result.ok ? `Succeeded in block ${result.height}.` : `Failed: ${result.reason}. ${result.advice}`.trimEnd();
    const sent = { isDone: result.ok, text, hash: result.hash, isProven: result.proven === "result" };
    const shape = result.ok ? api.replies?.[name] : undefined;
    if (shape === undefined) return sent;
    // The page's build leaves replies out of the SDK, so that the other pages do not load that code.
    const { readReplies } = client.use({ name: "readReplies", extend: (_, session) => createReplyReader(session) });
    // With `due`, the reader does not need the transaction's bytes.
    const read = await readReplies({ result, apis: [api], due: [{ first: 0, api, name }], bytes: new Uint8Array(), signal: undefined });
    if (!read.ok) return { ...sent, text: `${text} No node gave its reply (${read.reason}).` };
    return { ...sent, reply: writeOutput(shape, read.bySlot.get(0) as Values) };
  }
  if (result.mayHappenUntil === "never") return { isDone: false, text: `Rejected: ${result.reason}. ${result.advice}` };
  const text = `Pending: it has no proven result, and may still run until block ${result.mayHappenUntil}. ${result.advice}`;
  return { isDone: false, isPending: true, text, hash: result.transaction.hash };
}

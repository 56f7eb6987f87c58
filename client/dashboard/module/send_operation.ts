/** Signs and sends one operation of a module, in the worker, and waits for the proof of its result. The seed is not kept. */

import type { Values } from "../../../types/modules/declaration.ts";
import type { DeclarationJson } from "../../../types/modules/declaration_json.ts";
import { createClient } from "../../modules/client.ts";
import type { OperationMethod } from "../../modules/interface.ts";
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
}

export async function sendOperation(
  { declaration, name, values, seed }: OperationTask,
  { urls, chainId, checkpoint }: Node,
): Promise<Sent> {
  const account = signerOf({ type: "seed", seed });
  if (account === undefined) return { isDone: false, text: "A seed has 64 hex digits." };
  const api = apiOf(declaration);
  const client = createClient({ url: urls, chainId, checkpoint, account, orderLinks: false }).use(api);
  const result = await (client[api.name] as unknown as Readonly<Record<string, OperationMethod>>)[name]?.(values);
  if (result === undefined) return { isDone: false, text: `There is no operation ${name}.` };
  if (result.type === "notSent") return { isDone: false, text: `Not sent: ${result.advice}` };
  if (result.type === "executed") {
    const text = result.ok ? `Succeeded in block ${result.height}.` : `Failed: ${result.reason}. ${result.advice}`.trimEnd();
    return { isDone: result.ok, text, hash: result.hash, isProven: result.proven === "result" };
  }
  if (result.mayHappenUntil === "never") return { isDone: false, text: `Rejected: ${result.reason}. ${result.advice}` };
  const text = `Pending: it has no proven result, and may still run until block ${result.mayHappenUntil}. ${result.advice}`;
  return { isDone: false, isPending: true, text, hash: result.transaction.hash };
}

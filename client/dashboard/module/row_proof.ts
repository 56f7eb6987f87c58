/** Verifies, in the worker, that a row which the page shows is in a state that the validators have certified. */

import { verifyTableProof } from "../../../crypto/table_proof.ts";
import { assert } from "../../../types/assert.ts";
import type { ModuleApi } from "../../../types/modules/declaration.ts";
import { type DeclarationJson, declarationFromJson } from "../../../types/modules/declaration_json.ts";
import { tableRoutesOf } from "../../../types/rpc/module_routes.ts";
import type { RpcFailure } from "../../http.ts";
import type { Verdict } from "../proof/questions.ts";
import type { Node } from "../proof/worker.ts";

export interface RowTask {
  readonly type: "row";
  /** The proof covers its hash, and so the names and types of the fields. */
  readonly declaration: DeclarationJson;
  readonly table: string;
  /** As the node has listed it, in JSON. A value of null says that the key is absent. */
  readonly entry: { readonly key: unknown; readonly value: unknown };
  /** That of the listing. */
  readonly height: number;
}

/** Another declaration is what an upgrade brings. */
const PROOF_REASONS = {
  malformed: "malformedProof",
  wrongRoot: "wrongRoot",
  wrongDeclaration: "changed",
  wrongKey: "wrongKey",
  notAdjacent: "notAdjacent",
} as const;

export async function proveRow({ declaration, entry, height, ...task }: RowTask, { call, light }: Node): Promise<Verdict<undefined>> {
  const api = apiOf(declaration);
  const table = api.tables[task.table];
  const key = table?.key.schema.read(entry.key);
  if (table === undefined || key === undefined) return { ok: false, reason: "otherEvent" };
  const answer = await call(tableRoutesOf(api, table).prove, { fast: 1, ...key });
  if (!answer.ok) return unprovenOf(answer.failure);
  const certified = await light.verifyStateRoot(answer.value);
  if (!certified.ok) return certified;
  const { header, value: root } = certified;
  const { proof } = answer.value;
  // Only an ordered table proves that a key is absent.
  if (proof === null) return { ok: false, reason: table.ordered ? "malformedProof" : entry.value === null ? "noProof" : "notCertified" };
  const verdict = verifyTableProof({ api, table, key, root, proof });
  if (!verdict.ok) return { ok: false, reason: PROOF_REASONS[verdict.reason] };
  const proven = verdict.value === undefined ? null : table.value.schema.write(verdict.value);
  if (JSON.stringify(proven) === JSON.stringify(entry.value)) return { ok: true, value: undefined, header };
  // Two different states may well differ in this row.
  return { ok: false, reason: header.executedHeight < height ? "notCertified" : header.executedHeight > height ? "changed" : "otherEvent" };
}

export const unprovenOf = (failure: RpcFailure) =>
  ({ ok: false, reason: failure.type === "refused" && failure.code === "notCertified" ? "notCertified" : "unanswered" }) as const;

export function apiOf(declaration: DeclarationJson): ModuleApi {
  const read = declarationFromJson(declaration);
  assert("api" in read, "the page has read the declaration");
  return read.api;
}

/** Proves the size of a position, in the worker. */

import type { Verdict } from "../../../../client/dashboard/proof/questions.ts";
import type { Node } from "../../../../client/dashboard/proof/worker.ts";
import { verifyInAnyVersion } from "../../../../client/modules/table_proof.ts";
import { modulesRoute, tableRoutesOf } from "../../../../types/rpc/module_routes.ts";
import { margin } from "../api.ts";
import type { PositionQuestion } from "./tasks.ts";

export async function provePosition({ type: _, ...key }: PositionQuestion, { call, light }: Node): Promise<Verdict<number>> {
  const table = margin.tables.positions;
  const shown = await call(tableRoutesOf(margin, table).prove, { ...key, fast: 1 });
  if (!shown.ok) return { ok: false, reason: shown.failure.type === "refused" ? "notCertified" : "unanswered" };
  const certified = await light.verifyStateRoot(shown.value);
  if (!certified.ok) return certified;
  const claim = { api: margin, table, key, root: certified.value, proof: shown.value.proof ?? new Uint8Array(0) };
  const verdict = await verifyInAnyVersion(claim, () => call(modulesRoute, {}));
  if (verdict.ok) return { ...certified, value: Number(verdict.value?.long ?? 0) - Number(verdict.value?.short ?? 0) };
  return { ok: false, reason: verdict.reason === "malformed" || verdict.reason === "wrongDeclaration" ? "malformedProof" : verdict.reason };
}

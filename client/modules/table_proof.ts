/** Verifies a node's proof of one table entry against a certified state root. The value comes from the proof, never from the node's JSON. */

import { verifyTableProof } from "../../crypto/table_proof.ts";
import type { Height } from "../../types/ids.ts";
import type { ModuleApi, TableApi, Values } from "../../types/modules/declaration.ts";
import type { NodeLightClient } from "../light_client.ts";
import { type Failure, fail, withAdvice } from "./failures.ts";
import type { ProofResult } from "./interface.ts";

/** For the dashboard, which has its own words for failures. */
export { verifyTableProof };

export interface ShownEntry {
  /** Null: the node says that the key is missing, and cannot prove it. */
  readonly proof: Uint8Array | null;
  readonly header: Uint8Array;
  readonly certificate: Uint8Array;
}

const REASONS = {
  malformed: "malformedProof",
  wrongRoot: "wrongRoot",
  wrongDeclaration: "otherDeclaration",
  wrongKey: "wrongKey",
  notAdjacent: "notAdjacent",
} as const;

/** An absence that cannot be proven has the height of its state too, since a later state may have the key. */
export async function verifyEntry(
  asked: { readonly api: ModuleApi; readonly table: TableApi; readonly key: Values },
  shown: ShownEntry,
  light: Pick<NodeLightClient, "verifyStateRoot">,
): Promise<ProofResult<Values | undefined> | (Failure & { readonly height: Height })> {
  const certified = await light.verifyStateRoot(shown);
  if (!certified.ok) return withAdvice(certified);
  const { value: root, header } = certified;
  const height = header.executedHeight;
  if (shown.proof === null) return asked.table.ordered ? fail("malformedProof") : { ...fail("absenceUnprovable"), height };
  let verdict = verifyTableProof({ ...asked, root, proof: shown.proof });
  for (const api of asked.api.includes ?? []) {
    const table = api.tables[asked.table.name];
    if (!verdict.ok && verdict.reason === "wrongDeclaration" && table !== undefined)
      verdict = verifyTableProof({ ...asked, api, table, root, proof: shown.proof });
  }
  return verdict.ok ? { ok: true, value: verdict.value, height, header } : fail(REASONS[verdict.reason]);
}

/** Verifies a node's proof of one table entry against a certified state root. The value comes from the proof, never from the node's JSON. */

import { type TableVerdict, verifyTableProof } from "../../crypto/table_proof.ts";
import type { Height } from "../../types/ids.ts";
import type { ModuleApi, TableApi, Values } from "../../types/modules/declaration.ts";
import type { ModulesResponse } from "../../types/rpc/module_routes.ts";
import type { Answer } from "../http.ts";
import type { NodeLightClient } from "../light_client.ts";
import { type Failure, fail, withAdvice } from "./failures.ts";
import type { ProofResult } from "./interface.ts";
import { laterVersionOf, usableDeclarationOf } from "./served_declaration.ts";

/** For the dashboard, which has its own words for failures. */
export { verifyTableProof };

export interface ShownEntry {
  /** Null: the node says that the key is missing, and cannot prove it. */
  readonly proof: Uint8Array | null;
  readonly header: Uint8Array;
  readonly certificate: Uint8Array;
}

export type ListModules = () => Promise<Answer<ModulesResponse>>;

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
  listModules?: ListModules,
): Promise<ProofResult<Values | undefined> | (Failure & { readonly height: Height })> {
  const certified = await light.verifyStateRoot(shown);
  if (!certified.ok) return withAdvice(certified);
  const { value: root, header } = certified;
  const height = header.executedHeight;
  if (shown.proof === null) return asked.table.ordered ? fail("malformedProof") : { ...fail("absenceUnprovable"), height };
  const verdict = await verifyInAnyVersion({ ...asked, root, proof: shown.proof }, listModules);
  return verdict.ok ? { ok: true, value: verdict.value, height, header } : fail(REASONS[verdict.reason]);
}

/** CL14: `verifyTableProof`, which also accepts a later version of the module that only appends. */
export async function verifyInAnyVersion(claim: Parameters<typeof verifyTableProof>[0], listModules?: ListModules): Promise<TableVerdict> {
  const { api } = claim;
  const verdict = verifyTableProof({ ...claim, later: laterVersionOf(api) });
  if (verdict.ok || verdict.reason !== "wrongDeclaration") return verdict;
  const list = await listModules?.();
  const served = list?.ok === true ? list.value.modules.find(({ id }) => id === api.id) : undefined;
  return served === undefined ? verdict : verifyTableProof({ ...claim, later: usableDeclarationOf(api, served) });
}

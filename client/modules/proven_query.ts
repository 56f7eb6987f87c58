/** PQ3: computes the output of a query from pages that a certified state root proves. Only a client that asks for such a proof loads
 *  this file. */

import { verifyPages } from "../../crypto/page_proof.ts";
import type { ModuleApi, QueryApi, Values } from "../../types/modules/declaration.ts";
import { writeOutput } from "../../types/modules/output.ts";
import { type PageHandlers, queryOnPages } from "../../types/modules/page_query.ts";
import { queryProofRouteOf } from "../../types/rpc/query_proof_route.ts";
import { t } from "../../types/schema/index.ts";
import { type Failure, fail, unanswered, withAdvice } from "./failures.ts";
import type { ProofResult } from "./interface.ts";
import type { Node } from "./nodes.ts";

interface Asked {
  readonly api: ModuleApi & { readonly handlers?: PageHandlers };
  readonly query: QueryApi;
  readonly input: Values;
}

const NO_DATABASE = "Only a query of an application with a `database` can be proven. Give `use` the application itself, with its handlers.";
const MISSING_PAGE =
  "The node left out a page that the query reads. Use another node, and check that your handlers are those of the chain.";

/** Undefined if this program can run the query. */
export function findProvingError({ handlers }: Asked["api"]): Failure | undefined {
  if (handlers?.database === undefined) return fail("badInput", NO_DATABASE);
  try {
    handlers.database.load();
    return undefined;
  } catch (cause) {
    return { ok: false, reason: "badInput", advice: messageOf(cause), cause };
  }
}

export async function askProven(
  { call, light }: Node,
  asked: Asked,
  signal: AbortSignal | undefined,
): Promise<ProofResult<Values | undefined>> {
  const { api, query, input } = asked;
  const answer = await call(queryProofRouteOf(api, query), { fast: 1, ...input }, { signal });
  if (!answer.ok) return unanswered(answer.failure);
  const proof = answer.value;
  const certified = await light.verifyStateRoot(proof);
  if (!certified.ok) return withAdvice(certified);
  if (proof.version !== api.version) return fail("otherDeclaration");
  const proven = verifyPages(certified.value, api, proof);
  if (proven === undefined) return fail("wrongRoot");
  const { header } = certified;
  const height = header.executedHeight;
  let isPageMissing = false;
  function pageOf(page: number): Uint8Array {
    const bytes = proven?.pages.get(page);
    if (bytes !== undefined) return bytes;
    isPageMissing = true;
    throw new RangeError(`the proof lacks page ${page}`);
  }
  const result = queryOnPages(api.handlers as PageHandlers, { name: query.name, input }, { ...proven, height, pageOf });
  if (isPageMissing) return fail("malformedProof", MISSING_PAGE);
  if (!result.ok && result.reason === "unprovable") return fail("badInput", `A proven query cannot use \`${result.member}\`.`);
  try {
    if (!result.ok) throw result.error;
    // The same way as a node's response, so that both give equal values.
    const value = result.output && t.object(query.output).read(JSON.parse(JSON.stringify(writeOutput(query.output, result.output))));
    return { ok: true, value, height, header };
  } catch (cause) {
    return { ok: false, reason: "badInput", advice: `The query ${query.name} failed on the proven state: ${messageOf(cause)}`, cause };
  }
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

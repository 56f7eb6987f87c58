/** CL60: a node that could choose a symbol, decimals, a tick or a lot would choose the size and the price of what is signed. So a client
 *  takes its catalog only if the genesis or a certified state has the same terms. No request here names a market (CL47). */

import { verifyHeader } from "../../client/certified_header.ts";
import { isUnavailable, malformed } from "../../client/http.ts";
import type { NodeLightClient } from "../../client/light_client.ts";
import type { Client } from "../../client/modules/client.ts";
import { type Failure, fail, unanswered, withAdvice } from "../../client/modules/failures.ts";
import type { ReadOptions } from "../../client/modules/interface.ts";
import type { NodeRequest } from "../../client/modules/reads.ts";
import type { Rpc } from "../../client/rpc.ts";
import { termsProofRoute } from "../types/markets/terms_proof.ts";
import { type Catalog, isSettled } from "./catalog.ts";
import { catalogOfGenesis } from "./genesis_catalog.ts";
import { type ExchangeRpc, withMarkets } from "./market_rpc.ts";

export type MarketsRequest<Value> = NodeRequest<Value, ExchangeRpc>;

/** One thing that a catalog says. A later state may add or drop a subject, and never says anything else about one. */
type Fact = readonly [subject: string, fact: string];

interface Asked {
  readonly rpc: Rpc;
  readonly light: NodeLightClient;
  readonly signal: AbortSignal | undefined;
}

const NO_PROOF =
  "The node cannot prove the terms of the assets and markets that the genesis does not list. Use a node of a release after 0.7.0.";

/** Those of the genesis, until a client has had a proof. The key is a method that a client shares with all that `use` makes of it. */
const provenFacts = /* @__PURE__ */ new WeakMap<Client["chain"], ReadonlyMap<string, string>>();

/** Like `client.read`, with the routes of the markets. The terms in `rpc.catalog()` are proven. */
export function readMarkets<Value>(
  client: Pick<Client, "read" | "provesTerms" | "chain">,
  request: MarketsRequest<Value>,
  options?: ReadOptions,
): Promise<Value> {
  return client.read<Value>(async (rpc, call, light, minHeight) => {
    const plain = withMarkets(rpc);
    let unproven: Failure | undefined;
    const catalog: ExchangeRpc["catalog"] = async (how) => {
      const listed = await plain.catalog(how);
      unproven = listed.ok ? await checkTerms(client, listed.value, { rpc, light, signal: how?.signal }) : undefined;
      return unproven === undefined ? listed : malformed(unproven.advice);
    };
    const answer = await request({ ...plain, catalog }, call, light, minHeight);
    return answer.ok ? answer : (unproven ?? answer);
  }, options);
}

/** Undefined if the terms are the chain's. It makes a request only for terms that it has not seen proven. */
async function checkTerms(
  client: Pick<Client, "provesTerms" | "chain">,
  catalog: Catalog,
  { rpc, light, signal }: Asked,
): Promise<Failure | undefined> {
  if (!client.provesTerms) return undefined;
  const chain = await rpc.genesis();
  if (!chain.ok) return unanswered(chain.failure);
  const { genesis } = chain.value;
  // Only a chain with markets has the proof. On the others, amounts come from `client.asset` (CL19).
  if (genesis.markets === undefined && catalog.rules === undefined && catalog.traded.length === 0) return undefined;
  // CL47: a node that left one market out would see which orders fail.
  if (catalog.markets.some(({ market }, at) => market !== at + 1))
    return fail("unprovenTerms", "The node leaves out a market. Use another node.");
  const claimed = factsOf(catalog);
  const known = provenFacts.get(client.chain) ?? new Map(factsOf(catalogOfGenesis(genesis)));
  if (claimed.every(([subject, fact]) => known.get(subject) === fact)) return undefined;
  const [shown, { provenCatalogOf }] = await Promise.all([rpc.call(termsProofRoute, { fast: 1 }, { signal }), import("./terms_proof.ts")]);
  if (!shown.ok) return isUnavailable(shown) ? fail("unprovenTerms", NO_PROOF) : unanswered(shown.failure);
  // The state may be of any age, since an earlier market keeps its terms. So a halted chain can be read.
  const validators = await light.trustOf(shown.value);
  if (!validators.ok) return withAdvice(validators);
  const header = verifyHeader(shown.value, validators.trust);
  if (typeof header === "string") return fail(header);
  const certified = provenCatalogOf(shown.value, { root: header.executedRoot, feeAsset: genesis.parameters.feeAsset });
  if (certified === undefined) return fail("wrongRoot");
  const facts = new Map(factsOf(certified));
  provenFacts.set(client.chain, facts);
  const [falsified] = claimed.find(([subject, fact]) => (facts.get(subject) ?? fact) !== fact) ?? [];
  if (falsified !== undefined) return fail("unprovenTerms", `The node reports false terms for ${falsified}. Use another node.`);
  const [missing] = claimed.find(([subject]) => !facts.has(subject)) ?? [];
  return missing === undefined ? undefined : fail("notCertified", `The node lists ${missing}, which no certified state has yet.`);
}

function factsOf({ feeAsset, assets, traded, markets }: Catalog): readonly Fact[] {
  const facts: Fact[] = [["the fee asset", `${feeAsset}`]];
  // Anybody can register and close assets, so only those with a symbol or an admission count.
  for (const { asset, symbol, isNamed, decimals } of assets) if (isNamed) facts.push([`asset ${asset} as ${symbol}`, `${decimals}`]);
  for (const { asset, decimals, grainDigits, unit } of traded)
    facts.push([`asset ${asset} in the markets`, `${decimals} ${grainDigits}`], [`asset ${asset} with the unit ${unit}`, ""]);
  for (const info of markets) {
    const { market, symbol, base, quote, lot, tickValue, series, isolatedFund } = info;
    const steps = [base.asset, base.decimals, base.grainDigits, quote.asset, quote.decimals, quote.grainDigits, lot, tickValue];
    const terms = [...steps, isolatedFund, series?.perpetual, series?.kind, series?.strike, series?.expiryMs].join();
    facts.push([`${isSettled(info) ? "the settled " : ""}market ${market}`, terms], [`market ${market} as ${symbol}`, ""]);
  }
  return facts;
}

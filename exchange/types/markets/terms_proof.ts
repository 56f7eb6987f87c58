/** CL60: the proof of what gives prices, sizes and symbols their meaning. It has whole tables, so it names no market, and shows that none
 *  is missing. */

import { defineRoute } from "../../../types/rpc/route.ts";
import { encodedCertificate, encodedHeader, fast } from "../../../types/rpc/values.ts";
import { t } from "../../../types/schema/index.ts";

/** The tables of declared modules that hold terms: the id of the module, and the number and depth of the table. */
export const TERMS_TABLES = {
  symbols: { module: 4, number: 0, depth: 16 },
  feeds: { module: 6, number: 0, depth: 9 },
  contracts: { module: 7, number: 3, depth: 9 },
  series: { module: 8, number: 1, depth: 11 },
} as const;

/** CL61: those that hold the marks and the initial rates. */
export const MARKS_TABLES = {
  marks: { module: 7, number: 4, depth: 9 },
  contracts: TERMS_TABLES.contracts,
  series: TERMS_TABLES.series,
} as const;

const RECORDS_BYTES_MAX = 128 * 2 ** 16;
const PATH_MAX = 17;

const table = t
  .object({
    records: t.hex(RECORDS_BYTES_MAX).describe("all records, of 128 bytes each; empty if the module is not active"),
    siblings: t.list(t.hex(32), PATH_MAX).describe("from the root of the table, or from the empty leaf of its module, to the state root"),
  })
  .named("WholeTable");

export const termsProofRoute = defineRoute({
  method: "GET",
  path: "/v1/markets/proof",
  summary: "The proof of the terms of all assets and markets: symbols, decimals, ticks and lots",
  parameters: { fast },
  response: t
    .object({
      header: encodedHeader,
      certificate: encodedCertificate,
      assets: table,
      traded: table,
      markets: table,
      declared: t
        .optional(t.object({ symbols: table, feeds: table, contracts: table, series: table }))
        .describe("left out: the chain has had no upgrade plan"),
    })
    .named("TermsProof"),
  errors: { notFound: "the chain has no markets", notCertified: "no certified state has markets yet" },
});

export const marksProofRoute = defineRoute({
  method: "GET",
  path: "/v1/marks/proof",
  summary: "The proof of the marks of all contracts, and of the last prices of all spot markets",
  parameters: { fast },
  response: t
    .object({
      header: encodedHeader,
      certificate: encodedCertificate,
      markets: table,
      declared: t
        .optional(t.object({ marks: table, contracts: table, series: table }))
        .describe("left out: the chain has had no upgrade plan"),
    })
    .named("MarksProof"),
  errors: { notFound: "the chain has no markets", notCertified: "no certified state has markets yet" },
});

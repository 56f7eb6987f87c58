/** The description of the RPC (OpenAPI 3.1): every route with what it takes, by the schemas that judge requests, and what it answers. */

import type { z } from "zod";
import { createDocument, type ZodOpenApiOperationObject, type ZodOpenApiPathsObject } from "zod-openapi";
import {
  agentParameters,
  bookParameters,
  candleParameters,
  fillParameters,
  latestFillsParameters,
  marketEventParameters,
  orderParameters,
  subaccountParameters,
} from "../../modules/markets/node/routes.ts";
import { boundariesParameters } from "../../modules/members/node.ts";
import { latestViewsParameters, viewsParameters } from "../rpc/diagnostics/why_height.ts";
import type { Parameters } from "../rpc/http/parameters.ts";
import { bundleParameters, bundleSchema } from "../rpc/routes/bundles.ts";
import { accountParameters, blockParameters, blocksParameters, certificateParameters } from "../rpc/routes/chain.ts";
import { eventParameters } from "../rpc/routes/events.ts";
import { historyParameters } from "../rpc/routes/history.ts";
import { detailsParameters } from "../rpc/routes/transaction_details.ts";
import { signedTransaction } from "../rpc/routes/transaction_json.ts";
import { transactionParameters } from "../rpc/routes/transactions.ts";
import {
  accountAnswer,
  blockAnswer,
  blocksAnswer,
  certificateAnswer,
  detailsAnswer,
  genesisAnswer,
  historyAnswer,
} from "./chain_answers.ts";
import {
  agentAnswer,
  bookAnswer,
  candlesAnswer,
  fillsAnswer,
  latestFillsAnswer,
  marketEventAnswer,
  marketProofAnswer,
  marketsAnswer,
  orderAnswer,
  subaccountAnswer,
} from "./market_answers.ts";
import { boundariesAnswer, membersAnswer } from "./member_answers.ts";
import {
  generatingAnswer,
  healthAnswer,
  latestViewsAnswer,
  notReadyAnswer,
  readyAnswer,
  sealingAnswer,
  statusAnswer,
  viewsAnswer,
} from "./node_answers.ts";
import {
  acceptedAnswer,
  acceptedBundleAnswer,
  batchAnswer,
  builderAnswer,
  bundleAnswer,
  transactionAnswer,
} from "./transaction_answers.ts";
import { failure } from "./values.ts";

type Answers = ZodOpenApiOperationObject["responses"];
type Body = NonNullable<ZodOpenApiOperationObject["requestBody"]>;

const json = (description: string, schema: z.ZodType) => ({ description, content: { "application/json": { schema } } });
const failures = json("not as asked: `error` says why, and what to do", failure);
const octets = { schema: { type: "string", format: "binary" } } as const;

interface Route {
  readonly summary: string;
  readonly takes?: Parameters;
  readonly body?: Body;
  readonly answer?: z.ZodType;
  /** Beside or in place of `answer`. */
  readonly answers?: Answers;
  /** 202 where the answer says that something was accepted. */
  readonly status?: "200" | "202";
}

function operationOf({ summary, takes, body, answer, answers, status = "200" }: Route): ZodOpenApiOperationObject {
  const responses = { ...(answer === undefined ? {} : { [status]: json("as asked", answer) }), ...answers, default: failures };
  return {
    summary,
    ...(takes === undefined ? {} : { requestParams: takes }),
    ...(body === undefined ? {} : { requestBody: body }),
    responses: responses as Answers,
  };
}

const get = (route: Route) => ({ get: operationOf(route) });
const post = (route: Route) => ({ post: operationOf(route) });

const TRANSACTION_ROUTES: ZodOpenApiPathsObject = {
  "/v1/transactions": post({
    summary: "Submit a transaction",
    body: {
      required: true,
      content: { "application/octet-stream": octets, "application/json": { schema: signedTransaction.meta({ id: "SignedTransaction" }) } },
    },
    answer: acceptedAnswer,
    status: "202",
  }),
  "/v1/transactions/batch": post({
    summary: "Submit several transactions: the TransactionBatch encoding",
    body: { required: true, content: { "application/octet-stream": octets } },
    answer: batchAnswer,
  }),
  "/v1/transactions/{hash}": get({ summary: "What became of a transaction", takes: transactionParameters, answer: transactionAnswer }),
  "/v1/transactions/{hash}/details": get({
    summary: "What a final transaction says, and when it was where",
    takes: detailsParameters,
    answer: detailsAnswer,
  }),
};

const STREAM = "server-sent events; to a request for a WebSocket, messages with lists of events";
const CHAIN_ROUTES: ZodOpenApiPathsObject = {
  "/v1/genesis": get({ summary: "Genesis and chain id", answer: genesisAnswer }),
  "/v1/blocks": get({ summary: "Blocks in numbers", takes: blocksParameters, answer: blocksAnswer }),
  "/v1/blocks/{heightOrHash}": get({ summary: "A block with its receipts", takes: blockParameters, answer: blockAnswer }),
  "/v1/certificates/{height}": get({
    summary: "The commit certificate of a height",
    takes: certificateParameters,
    answer: certificateAnswer,
  }),
  "/v1/accounts/{id}": get({ summary: "An account, with proof", takes: accountParameters, answer: accountAnswer }),
  "/v1/accounts/{id}/history": get({ summary: "What an account sent, and what names it", takes: historyParameters, answer: historyAnswer }),
  "/v1/members": get({ summary: "Who has a seat among the validators, and who asks for one", answer: membersAnswer }),
  "/v1/boundaries": get({ summary: "How epochs ended, with proofs", takes: boundariesParameters, answer: boundariesAnswer }),
  "/v1/events": get({
    summary: "What becomes final, as it does",
    takes: eventParameters,
    answers: {
      "200": { description: STREAM, content: { "text/event-stream": { schema: { type: "string" } } } },
      "101": { description: "the WebSocket is open" },
    },
  }),
};

const MARKET_ROUTES: ZodOpenApiPathsObject = {
  "/v1/markets": get({ summary: "All markets with their terms and best prices", answer: marketsAnswer }),
  "/v1/markets/{market}/book": get({ summary: "An order book", takes: bookParameters, answer: bookAnswer }),
  "/v1/markets/{market}/fills": get({
    summary: "The latest trades of a market, up to 1,000 of up to 64 heights",
    takes: latestFillsParameters,
    answer: latestFillsAnswer,
  }),
  "/v1/markets/{market}/candles": get({ summary: "Prices over time", takes: candleParameters, answer: candlesAnswer }),
  "/v1/markets/events/{place}": get({
    summary: "Something that happened, with proof",
    takes: marketEventParameters,
    answer: marketEventAnswer,
  }),
  "/v1/transactions/{hash}/proof": get({
    summary: "Proof of a transaction's result, on a chain with markets",
    takes: detailsParameters,
    answer: marketProofAnswer,
  }),
  "/v1/accounts/{id}/subaccounts/{number}/orders/{order}/proof": get({
    summary: "Proof of an open order",
    takes: orderParameters,
    answer: marketProofAnswer,
  }),
  "/v1/accounts/{id}/subaccounts/{number}": get({
    summary: "What a subaccount holds and has open, with proof",
    takes: subaccountParameters,
    answer: subaccountAnswer,
  }),
  "/v1/accounts/{id}/subaccounts/{number}/orders/{order}": get({
    summary: "What became of an order",
    takes: orderParameters,
    answer: orderAnswer,
  }),
  "/v1/accounts/{id}/agent": get({ summary: "For whom an agent trades", takes: agentParameters, answer: agentAnswer }),
  "/v1/accounts/{id}/fills": get({ summary: "The trades of an account", takes: fillParameters, answer: fillsAnswer }),
};

const NODE_ROUTES: ZodOpenApiPathsObject = {
  "/v1/status": get({ summary: "Where the node stands", answer: statusAnswer }),
  "/v1/views": get({ summary: "Why a height was slow, or is missing", takes: viewsParameters, answer: viewsAnswer }),
  "/v1/views/latest": get({ summary: "What became of the latest views", takes: latestViewsParameters, answer: latestViewsAnswer }),
  "/v1/sealing": get({
    summary: "The key that transactions are sealed to",
    answer: sealingAnswer,
    answers: { "503": json("the validators make the key", generatingAnswer) },
  }),
  "/v1/openapi.json": get({
    summary: "This description",
    answers: { "200": { description: "OpenAPI 3.1", content: { "application/json": { schema: { type: "object" } } } } },
  }),
  "/health": get({ summary: "Is the process alive?", answer: healthAnswer }),
  "/ready": get({
    summary: "Does it know the newest blocks?",
    answer: readyAnswer,
    answers: { "503": json("it is behind or alone, or nothing becomes final", notReadyAnswer) },
  }),
  "/metrics": get({
    summary: "Measurements for Prometheus",
    answers: { "200": { description: "text format", content: { "text/plain": { schema: { type: "string" } } } } },
  }),
};

/** Of a builder's node only. */
const BUILDER_ROUTES: ZodOpenApiPathsObject = {
  "/v1/bundles": post({
    summary: "Hand a bundle to the builder",
    body: { required: true, content: { "application/json": { schema: bundleSchema.meta({ id: "BundleRequest" }) } } },
    answer: acceptedBundleAnswer,
    status: "202",
  }),
  "/v1/bundles/{id}": get({ summary: "What became of a bundle", takes: bundleParameters, answer: bundleAnswer }),
  "/v1/builder": get({ summary: "Who the builder is, and how it fares", answer: builderAnswer }),
};

export type Description = ReturnType<typeof createDocument>;

export function describeRpc({ version, isBuilder }: { readonly version: string; readonly isBuilder: boolean }): Description {
  const description = "Amounts are decimal strings. Later releases may add fields to answers.";
  return createDocument(
    {
      openapi: "3.1.1",
      info: { title: "Sealstone node", version, description, license: { name: "Apache-2.0", identifier: "Apache-2.0" } },
      paths: { ...TRANSACTION_ROUTES, ...CHAIN_ROUTES, ...MARKET_ROUTES, ...NODE_ROUTES, ...(isBuilder ? BUILDER_ROUTES : {}) },
    },
    {
      override({ jsonSchema, io }) {
        if (io === "output" && jsonSchema.additionalProperties === false) delete jsonSchema.additionalProperties;
      },
    },
  );
}

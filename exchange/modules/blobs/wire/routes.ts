/** The routes by which nodes take and serve the chunks of blobs. Chunks travel as bytes, in the format of exchange/modules/blobs/crypto/runs.ts. */

import { defineRoute, parameter } from "../../../../types/rpc/route.ts";
import { documentedAs } from "../../../../types/rpc/values.ts";
import { t } from "../../../../types/schema/index.ts";
import { CERTIFICATE_BYTES_MAX } from "./announcement.ts";
import { DATA_CHUNKS, SAMPLES_MAX } from "./layout.ts";

const OCTETS = "application/octet-stream";
const binary = (description: string) => ({ type: "string", format: "binary", description });
const runs = documentedAs(t.string, binary("Runs of pieces, each with its proof."));
const number = parameter(t.integer(1).describe("the number of the blob"), { error: "number must be a whole number from 1 on" });
const notFound = "no blob has this number, or its time is over";
const unavailable = "too few validators responded with their pieces";

export const putRoute = defineRoute({
  method: "POST",
  path: "/v1/modules/blobs/pieces",
  summary: "Sends the pieces of an announced blob to the validators, and returns the certificate for the operation `certify`",
  parameters: { number },
  body: { [OCTETS]: binary("All pieces, in their order.") },
  response: t.object({ certificate: t.hex(CERTIFICATE_BYTES_MAX) }),
  errors: {
    notFound,
    tooLarge: "the body is longer than the pieces",
    wrongPieces: "the pieces do not have the announced root",
    tooLate: "the time for the certificate has passed",
    noQuorum: "too few validators signed; the message says why each did not",
  },
});

export const getRoute = defineRoute({
  method: "GET",
  path: "/v1/modules/blobs/pieces",
  summary: `${DATA_CHUNKS} proven pieces of a blob, from which the reader rebuilds it`,
  parameters: { number },
  contentType: OCTETS,
  response: runs,
  errors: { notFound, unavailable },
});

export const sampleRoute = defineRoute({
  method: "GET",
  path: "/v1/modules/blobs/sample",
  summary: "Single pieces of a blob with their proofs, in the order of the request",
  parameters: {
    number,
    indices: parameter(t.matching(new RegExp(`^\\d{1,4}(,\\d{1,4}){0,${SAMPLES_MAX - 1}}$`)).describe("such as 7,1500,31"), {
      error: `indices must be 1 to ${SAMPLES_MAX} numbers with commas between them`,
    }),
  },
  contentType: OCTETS,
  response: runs,
  errors: { notFound, unavailable, void: "a holder is silent, and its pieces cannot be rebuilt because the blob is badly encoded" },
});

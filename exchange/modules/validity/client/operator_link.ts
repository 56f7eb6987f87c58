/** ZK11: a wallet's request to the operator. It believes no transfer batch that it has not signed itself. */

import { pause } from "../../../../client/events.ts";
import { request } from "../../../../client/http.ts";
import { runtimeFetch } from "../../../../client/loopback.ts";
import { publicKeyOf } from "../../../../client/rekey/present_key.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import { requestSigningBytes } from "../crypto/requests.ts";
import { type HashedSheet, hashedTransferBatchOf, isSignedBy, isWellFormed, splitTransferBatches } from "../crypto/transfer_batches.ts";
import { signsRequests } from "../versions.ts";
import { hexOfElement, ZERO_HEX } from "../wire/elements.ts";
import { OPERATOR_PATH, type OperatorRequest, type OperatorResponse, requestSchema, responseSchema } from "../wire/operator.ts";
import { type Context, type OwnAccount, type RollupChoice, randomBytes, refusal, sign, signerOf } from "./context.ts";

/** Which rollup a call means, and where its operator is. */
export interface OperatorChoice extends RollupChoice {
  /** Default: the address that the operator has put on the chain. */
  readonly operatorUrl?: string | undefined;
}

export interface OperatorView {
  readonly result: OperatorResponse["result"];
  readonly settled: readonly HashedSheet[];
  readonly pending: readonly HashedSheet[];
  /** Of the `owners` that were asked for. They are the operator's word. */
  readonly ids: readonly number[];
}

const REQUEST_DEADLINE_MS = 15_000;
const [ATTEMPTS_MAX, RETRY_MS] = [4, 500];

/** The last challenge of each rollup's operator. */
const challenges = new WeakMap<Context["session"], Map<number, string>>();

/** Whether a view key may travel to this address. */
export function isSafeUrl(text: string): boolean {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  return url?.protocol === "https:" || (url?.protocol === "http:" && /^(localhost|127(\.\d+){3}|\[::1\])$/.test(url.hostname));
}

/** Throws ClientError "operatorUnreachable". */
export async function askOperator(
  context: Context,
  own: OwnAccount,
  { payees = [], sheet, owners, operatorUrl, signal }: OperatorChoice & Partial<Pick<OperatorRequest, "payees" | "sheet" | "owners">>,
): Promise<OperatorView> {
  const { rollup, scope, key, record } = own;
  const unreachable = (why: string) =>
    refusal("operatorUnreachable", `The operator of rollup ${rollup.rollup} ${why}. To leave without it: sealstone private exit`);
  const base = operatorUrl ?? rollup.url;
  if (!isSafeUrl(base)) throw unreachable(base === "" ? "has named no address yet" : "needs an https address, or one on this machine");
  const url = `${base.replace(/\/+$/, "")}${OPERATOR_PATH}`;
  async function post(asked: OperatorRequest): Promise<OperatorResponse> {
    const body = { contentType: "application/json", bytes: asciiBytes(JSON.stringify(requestSchema.write(asked))) };
    const answer = await request(context.session.options.fetch ?? runtimeFetch, { url, body, deadlineMs: REQUEST_DEADLINE_MS, signal });
    const response = answer.ok ? responseSchema.read(answer.value.json) : undefined;
    if (response === undefined) throw unreachable(answer.ok ? "sent no valid response" : "does not respond");
    return response;
  }
  const asked = { rollup: scope.rollup, id: scope.id, key: hexOfElement(key), payees, ...(sheet && { sheet }), ...(owners && { owners }) };
  const response = await (signsRequests(scope.version) ? postSigned(context, own, { asked, post, signal }) : post(asked));
  const sheets = response.sheets.filter((each) => isWellFormed(scope, each)).map((each) => hashedTransferBatchOf(scope, each));
  // The links from the proven state vouch for the settled ones.
  const { settled, pending } = splitTransferBatches(sheets, record.lastSheet);
  const signingKey = publicKeyOf(signerOf(context));
  if (!pending.every((each) => isSignedBy(signingKey, scope, each))) throw unreachable("shows a sheet that you have not signed");
  return { result: response.result, settled, pending, ids: response.ids ?? [] };
}

interface Sending {
  readonly asked: OperatorRequest;
  post(asked: OperatorRequest): Promise<OperatorResponse>;
  readonly signal: AbortSignal | undefined;
}

/** ZK23: signs anew if the operator has another challenge. ZK24: and if it finds no account, since its node may be behind ours. */
async function postSigned(context: Context, { scope }: OwnAccount, { asked, post, signal }: Sending): Promise<OperatorResponse> {
  const known = challenges.get(context.session) ?? new Map<number, string>();
  challenges.set(context.session, known);
  for (let attempt = 1; ; attempt++) {
    const unsigned = { ...asked, challenge: known.get(scope.rollup) ?? ZERO_HEX, nonce: toHex(randomBytes(32)) };
    const response = await post({ ...unsigned, signature: await sign(context, requestSigningBytes(scope.chainId, unsigned)) });
    if (response.challenge !== undefined) known.set(scope.rollup, response.challenge);
    if (attempt === ATTEMPTS_MAX || !["staleChallenge", "wrongKey"].includes(response.result)) return response;
    if (response.result === "wrongKey") await pause(RETRY_MS, signal);
  }
}

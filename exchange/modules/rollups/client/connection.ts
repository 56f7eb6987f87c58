/** OR28: one rollup as its user sees it: deposits on the chain, calls at its sequencer, and the payment of what it has withdrawn. */

import { fetchAssetCatalog } from "../../../../client/catalog.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import { fail } from "../../../../client/modules/failures.ts";
import type { ModuleClient, OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { createLimiter } from "../../../../client/modules/limiter.ts";
import { idOf, type Session } from "../../../../client/modules/session.ts";
import { checkKeyCounts } from "../../../../client/rekey/deposits.ts";
import { provePresentKey } from "../../../../client/rekey/present_key.ts";
import { verifyEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { fromHex } from "../../../../types/bytes.ts";
import type { AccountId, ChainId } from "../../../../types/ids.ts";
import type { NamedAsset } from "../../programs/wire/arguments.ts";
import { rollups as api, type RollupRecord } from "../api.ts";
import { callSigningBytes, encodeCall, findCallError, type RollupScope, withSignature } from "../wire/entries.ts";
import { receiptSigningBytes } from "../wire/receipts.ts";
import * as routes from "../wire/routes.ts";
import { collect, type RollupPayments } from "./collect.ts";
import { amountOf, describe, fuelOf, inputOf, READ_ROLLUP, type RollupArguments, resultOf } from "./input.ts";
import { type AskSequencer, createSequencerCaller } from "./sequencer.ts";

/** How `connect` reaches a rollup. */
export interface RollupConnectOptions {
  /** The URL of its sequencer. Only `deposit` and `send` work without it. */
  readonly sequencer?: string | undefined;
  /** The output of the program's method `describe`. Default: read from a node, and checked against the rollup's code. */
  readonly methods?: string | undefined;
}

/** A call that goes through the chain's inbox. Its fuel is paid in advance; default: 1,000,000. */
export interface RollupSendOptions extends OperationOptions {
  readonly fuel?: number | undefined;
}

/** A call at the sequencer. */
export interface RollupCallOptions {
  /** Default: 200,000. It costs nothing, but counts against the sender's share of the rollup's rate. */
  readonly fuel?: number | undefined;
  /** Default: the next, as the sequencer reports it. Of all calls with one nonce at most one runs. */
  readonly nonce?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** What a method has returned. `result` has its fields in decimals and symbols, if the program describes them. */
export interface RollupOutput {
  readonly output: Uint8Array;
  readonly result: Readonly<Record<string, string>> | undefined;
}

/** The sequencer's signed promise that `call` is number `index` among the calls of the batch, and has this output. */
export interface RollupReceipt extends RollupOutput {
  readonly batch: number;
  readonly index: number;
  readonly nonce: number;
  readonly call: Uint8Array;
  readonly signature: Uint8Array;
}

/** One rollup. The methods throw ClientError. */
export interface Rollup {
  /** Pays an amount such as "10 USD" into the rollup, with a call of `method` (default: "deposit"). A call that fails is refunded through
   *  the outbox. */
  deposit(
    amount: string,
    options?: RollupSendOptions & { readonly method?: string | undefined; readonly args?: RollupArguments | undefined },
  ): Promise<Receipt>;
  /** Queues a call on the chain. It runs within `forceMs`, or else anybody may post it. */
  send(method: string, args?: RollupArguments, options?: RollupSendOptions): Promise<Receipt>;
  /** Has the sequencer run a call, after this connection's earlier calls and deposits. If the program refuses it, the reason is "callFailed". */
  call(method: string, args?: RollupArguments, options?: RollupCallOptions): Promise<RollupReceipt>;
  /** Runs a method without effects. The result is the sequencer's word. */
  view(method: string, args?: RollupArguments): Promise<RollupOutput>;
  /** Has the chain pay the account's outbox entries that are final. The sequencer supplies their proofs. An entry that the chain
   *  refuses is returned in `failed`, and does not hold up those in other assets. */
  collect(options?: OperationOptions): Promise<RollupPayments>;
}

export const INBOX_FUEL = 1_000_000;
const CALL_FUEL = 200_000;
const SEQUENCER_KEY_MS = 60_000;
const PASSING: readonly string[] = ["busy", "behind", "rateExceeded"] satisfies routes.CallRefusal["reason"][];

export const notFound = (rollup: number): ClientError => inputError(`The chain has no rollup ${rollup}. See: sealstone rollup show`);

/** A proven record of the rollup, which may be old. Its terms never change. */
export const proveTerms = async (client: Client, rollup: number): Promise<RollupRecord> => (await proveRollup(client, rollup)).record;

/** The same, with the height of the state that has the record. */
export async function proveRollup(client: Client, rollup: number): Promise<{ readonly record: RollupRecord; readonly height: number }> {
  const table = client.use(api).rollups.rollups;
  const early = orThrow(await table.prove({ rollup }, { minHeight: 0 }), READ_ROLLUP);
  if (early.value !== undefined) return { record: early.value, height: early.height };
  // The certified state is a few blocks behind a rollup that has just been created.
  const { value, height: minHeight } = orThrow(await table.get({ rollup }), READ_ROLLUP);
  const late = value && orThrow(await table.prove({ rollup }, { minHeight }), READ_ROLLUP);
  if (late?.value === undefined) throw notFound(rollup);
  return { record: late.value, height: late.height };
}

export class Connection implements Rollup {
  readonly #client: Client;
  readonly #session: Session;
  readonly #raw: ModuleClient<typeof api>;
  readonly #rollup: number;
  readonly #options: RollupConnectOptions;
  readonly #inTurn = createLimiter(1);
  readonly #terms = kept(() => proveTerms(this.#client, this.#rollup));
  readonly #sequencer = kept(() => this.#meet());
  readonly #methods = kept(() => this.#describe());
  readonly #assets = kept(async (): Promise<readonly NamedAsset[]> => {
    const { assets } = await this.#client.read((rpc) => fetchAssetCatalog(rpc.call));
    return assets.map(({ asset: id, symbol, decimals }) => ({ id, symbol, decimals }));
  });
  /** The inbox entries that must have run before a call. Undefined: to be read from the chain. */
  #after: number | undefined;
  #sequencerKey: { readonly key: Uint8Array; readonly untilMs: number } | undefined;

  constructor({ client, session }: { readonly client: Client; readonly session: Session }, rollup: number, options: RollupConnectOptions) {
    checkKeys(options, ["sequencer", "methods"], 'connect(1, { sequencer: "https://…" })');
    this.#client = client;
    this.#session = session;
    this.#raw = client.use(api).rollups;
    this.#rollup = rollup;
    this.#options = options;
  }

  async deposit(text: string, { method = "deposit", args, ...options }: Parameters<Rollup["deposit"]>[1] = {}): Promise<Receipt> {
    await checkKeyCounts(this.#client, this.#signer);
    const payment = await amountOf(this.#client, text);
    if (payment.amount === 0n) throw inputError("A deposit is more than 0.");
    return this.#queue({ ...payment, method, args }, options);
  }

  send(method: string, args?: RollupArguments, options: RollupSendOptions = {}): Promise<Receipt> {
    return this.#queue({ asset: 0, amount: 0n, method, args }, options);
  }

  call(method: string, args?: RollupArguments, options: RollupCallOptions = {}): Promise<RollupReceipt> {
    return this.#inTurn(async () => {
      checkKeys(options, ["fuel", "nonce", "signal"], "call(method, args, { fuel: 500000 })");
      const [signer, { signal }] = [this.#signer, options];
      const [{ ask, scope }, methods, assets] = await Promise.all([this.#sequencer(), this.#methods(), this.#assets()]);
      const [input, after] = [await inputOf(this.#client, methods, method, args), await this.#queued()];
      const nonce = options.nonce ?? (await ask(routes.nonceRoute, { account: signer.id }, { signal })).nonce;
      const fields = { sender: signer.id, nonce, fuel: fuelOf(options.fuel ?? CALL_FUEL), method, input };
      const error = findCallError(fields);
      if (error !== undefined) throw inputError(`The call cannot be made: ${error}.`);
      const unsigned = encodeCall(fields);
      const call = withSignature(unsigned, new Uint8Array(await signer.sign(new Uint8Array(callSigningBytes(scope, unsigned)))));
      const receipt = await submit(ask, { call, nonce, after, signal });
      const isSigned = await this.#isBySequencer(receiptSigningBytes(scope, call, receipt), receipt.signature).catch((cause: unknown) => {
        throw cause instanceof ClientError ? inDoubt(cause.reason, nonce, cause) : cause;
      });
      if (!isSigned) throw inDoubt("wrongReceipt", nonce);
      const { batch, index, output, signature } = succeeded(receipt, "executed");
      return { batch, index, nonce, call, signature, output, result: resultOf(assets, { methods, method, output }) };
    });
  }

  async view(method: string, args?: RollupArguments): Promise<RollupOutput> {
    const [{ ask }, methods, assets] = await Promise.all([this.#sequencer(), this.#methods(), this.#assets()]);
    const input = await inputOf(this.#client, methods, method, args);
    const asked = { method, input: input.length === 0 ? undefined : input, caller: this.#client.account, after: await this.#queued() };
    const { output } = succeeded(await ask(routes.viewRoute, asked), "read");
    return { output, result: resultOf(assets, { methods, method, output }) };
  }

  async collect(options: OperationOptions = {}): Promise<RollupPayments> {
    const { ask } = await this.#sequencer();
    return collect({ client: this.#client, ask, account: this.#signer.id, rollup: this.#rollup }, options);
  }

  get #signer(): NonNullable<Session["signer"]> {
    return this.#session.signer ?? orThrow<never>(fail("noAccount"), { what: "Nothing was sent", type: "notSent" });
  }

  async #queue(
    call: { readonly asset: number; readonly amount: bigint; readonly method: string; readonly args: RollupArguments | undefined },
    { fuel = INBOX_FUEL, ...options }: RollupSendOptions,
  ): Promise<Receipt> {
    const { asset, amount, method, args } = call;
    const input = await inputOf(this.#client, await this.#methods(), method, args);
    const operation = this.#raw.operations.send({ rollup: this.#rollup, asset, amount, fuel: fuelOf(fuel), method, input });
    const receipt = await this.#client.send([operation], { ...options, debits: amount > 0n ? [asset] : [] });
    this.#after = undefined;
    return receipt;
  }

  async #queued(): Promise<number> {
    this.#after ??= orThrow(await this.#raw.rollups.get({ rollup: this.#rollup }), READ_ROLLUP).value?.queued ?? 0;
    return this.#after;
  }

  /** AK16: the sequencer's present key is proven, and again once it is old or a signature does not fit it. */
  async #isBySequencer(message: Uint8Array, signature: Uint8Array): Promise<boolean> {
    const known = this.#sequencerKey;
    if (known !== undefined && performance.now() < known.untilMs && verifyEd25519(known.key, message, signature)) return true;
    const key = fromHex(await provePresentKey(this.#client, idOf<AccountId>((await this.#terms()).sequencer, "sequencer")));
    this.#sequencerKey = { key, untilMs: performance.now() + SEQUENCER_KEY_MS };
    return verifyEd25519(key, message, signature);
  }

  async #meet(): Promise<{ readonly ask: AskSequencer; readonly scope: RollupScope }> {
    const [{ sequencer: url }, rollup] = [this.#options, this.#rollup];
    if (typeof url !== "string") throw inputError('This needs the sequencer: connect(rollup, { sequencer: "https://…" }).');
    const record = await this.#terms();
    const [ask, chainId] = [createSequencerCaller(url, this.#session), record.chainId as ChainId];
    const served = await ask(routes.sequencerRoute, {});
    if (served.chainId !== chainId || served.rollup !== rollup)
      throw inputError(`This sequencer serves rollup ${served.rollup} of chain ${served.chainId}, not rollup ${rollup} of this one.`);
    return { ask, scope: { chainId, rollup } };
  }

  async #describe(): Promise<string> {
    return this.#options.methods ?? describe(this.#client, (await this.#terms()).code);
  }
}

/** Keeps a success, and tries again after a failure. */
function kept<Value>(load: () => Promise<Value>): () => Promise<Value> {
  let loading: Promise<Value> | undefined;
  return () => {
    loading ??= load().catch((error: unknown) => {
      loading = undefined;
      throw error;
    });
    return loading;
  };
}

async function submit(
  ask: AskSequencer,
  { call, nonce, after, signal }: { readonly call: Uint8Array; readonly nonce: number; readonly after: number } & RollupCallOptions,
): Promise<routes.SequencerReceipt> {
  const body = { contentType: "application/octet-stream", bytes: call };
  const isPassing = ({ results: [first] }: { readonly results: readonly (routes.SequencerReceipt | routes.CallRefusal)[] }): boolean =>
    first?.status === "refused" && PASSING.includes(first.reason);
  const { results } = await ask(routes.callsRoute, { after }, { body, signal, isPassing }).catch((cause: unknown) => {
    throw cause instanceof ClientError ? inDoubt(cause.reason, nonce, cause) : cause;
  });
  const [result] = results;
  if (result?.status !== "sequenced") throw inDoubt(result?.reason ?? "wrongReceipt", nonce);
  return result;
}

/** A sequencer that has seen a signed call can run it, whatever it has responded. */
function inDoubt(reason: string, nonce: number, cause?: unknown): ClientError {
  const again =
    reason === "nonceUsed"
      ? `A call with the nonce ${nonce} has run, which may be this one. Look at the state before you call again.`
      : `The sequencer may still run it. Call again with the nonce ${nonce}, so that it cannot run twice.`;
  const advice = reason === "badSignature" ? `A rollup learns a changed key from any deposit or \`send\`. ${again}` : again;
  return new ClientError(`The call has no receipt (${reason}). ${advice}`, { type: "unfinished", reason, advice, cause });
}

function succeeded<Result extends { readonly outcome: string; readonly message: string }>(
  result: Result,
  type: "executed" | "read",
): Result {
  if (result.outcome === "ok") return result;
  const advice = "Correct the call, or give it more fuel if it has run out.";
  throw new ClientError(`The program has refused the call: ${result.message.slice(0, 300)}. ${advice}`, {
    type,
    reason: "callFailed",
    advice,
  });
}

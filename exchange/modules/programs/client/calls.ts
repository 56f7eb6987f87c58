/** Uploads code, and tries, prices and sends creations and calls (VM6, VM7). The functions throw ClientError. */

import { describeUnits } from "../../../../client/modules/assets.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, checkKeys, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import { fail } from "../../../../client/modules/failures.ts";
import type { ModuleOperation, OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { amountOf } from "../../../../client/modules/payments.ts";
import { idOf, type Session } from "../../../../client/modules/session.ts";
import { willSeal } from "../../../../client/modules/will_seal.ts";
import { meantHint } from "../../../../types/near.ts";
import { codeHashOf, programIdOf } from "../crypto/program_ids.ts";
import type { MethodDescription } from "../wire/arguments.ts";
import * as limits from "../wire/limits.ts";
import { adaptCode } from "../wire/wasm/adapter.ts";
import type { ProgramArguments, ProgramClient, ProgramOutput, ProgramTerms } from "./interface.ts";
import { cellDepositOf, gasPriceMaxOf } from "./prices.ts";
import { accountOf, hashOf, nameOf, type ProgramReader, readValue, refusal } from "./reads.ts";

export interface Parts {
  readonly client: Client;
  readonly session: Session;
  readonly reader: ProgramReader;
}

interface Given {
  readonly input: Uint8Array;
  readonly asset: number;
  readonly amount: bigint;
}

type Trial = (tried: Given & { readonly caller: string }) => ReturnType<ProgramReader["raw"]["view"]>;

const ARGUMENT_KEYS = ["args", "input", "pay"];
const TERM_KEYS = [...ARGUMENT_KEYS, "fuel", "depositMax"];
const NOBODY = "0".repeat(64);
/** VM7: the fuel of an encrypted call that names none. All of it is paid, so it is a tenth of the most. */
const UNTRIED_FUEL = 1_000_000;
/** VM12: the most that a call agrees to if its user names no limit. A trial is no limit, since the program decides what that takes. */
const DEPOSITS_MAX = { namedFuel: { cells: 8n, timerFuel: 1_000_000 }, defaultFuel: { cells: 64n, timerFuel: limits.FUEL_MAX } };

const senderOf = ({ client }: Parts): string =>
  client.account ?? orThrow<never>(fail("noAccount"), { what: "Nothing was sent", type: "notSent" });

async function statusOf({ reader }: Parts) {
  const status = readValue(await reader.raw.status({}));
  if (status === undefined) throw refusal("The programs cannot be read", "malformed", "The node reports no status");
  return status;
}

/** VM17: the bytes to upload. */
function adapted(original: Uint8Array): Uint8Array {
  const expected = `Code is a Uint8Array of 1 to ${limits.CODE_BYTES_MAX} bytes of WebAssembly`;
  if (!(original instanceof Uint8Array) || original.length === 0) throw inputError(`${expected}.`);
  const result = adaptCode(original);
  if (result.ok) return result.code;
  if (original.length > limits.CODE_BYTES_MAX) throw inputError(`${expected}, once it is adapted: ${result.reason}.`);
  throw refusal("The code was not sent", "badCode", result.reason);
}

export async function upload(parts: Parts, original: Uint8Array, options?: OperationOptions): Promise<string> {
  const { client, reader } = parts;
  const { raw } = reader;
  const code = adapted(original);
  const [hash, owner] = [codeHashOf(code), senderOf(parts)];
  if (readValue(await raw.codes.get({ hash })) !== undefined) return hash;
  const { isOpen, deployers, gasPrice, codes } = await statusOf(parts);
  if (!isOpen && !deployers.some((id) => id === owner)) throw refusal("The code was not sent", "notDeployer");
  if (codes >= limits.CODES_MAX) throw refusal("The code was not sent", "tooManyCodes");
  const gasPriceMax = await gasPriceMaxOf(parts, "The code was not sent", gasPrice);
  const open = { sealed: false, ...options };
  const send = (offset: number, bytes: Uint8Array) => client.send([raw.operations.upload({ offset, bytes })], { ...open, prove: false });
  for (let offset = 0; offset < code.length; offset += limits.CHUNK_BYTES_MAX)
    await send(offset, code.subarray(offset, offset + limits.CHUNK_BYTES_MAX));
  const why = readValue(await raw.inspect({ owner }))?.refusal ?? "";
  if (why !== "") {
    await send(0, new Uint8Array(0));
    throw refusal("The code was not installed, and its deposit is back", "badCode", why);
  }
  await client.send([raw.operations.install({ gasPriceMax, hash })], open).catch((error: unknown) => {
    // Somebody else was faster.
    if (!(error instanceof ClientError) || error.reason !== "codeExists") throw error;
    return send(0, new Uint8Array(0));
  });
  return hash;
}

export async function deploy(parts: Parts, ...[deployment, options]: Parameters<ProgramClient["deploy"]>) {
  const { client, reader } = parts;
  const { raw } = reader;
  checkKeys(deployment, ["name", "code", ...TERM_KEYS], 'deploy({ name: "vault", code })');
  const name = nameOf(deployment.name);
  const [account, subject] = [programIdOf(name), `${show(name)} was not created`];
  if (readValue(await raw.instances.get({ program: account })) !== undefined) throw refusal(subject, "nameTaken");
  const code =
    typeof deployment.code === "string" ? hashOf(deployment.code, "The hash of code") : await upload(parts, deployment.code, options);
  const given = await givenOf(parts, (await reader.methodsOfCode(code)).get("init"), deployment);
  const trial: Trial = (tried) => raw.viewCreation({ code, name, ...tried });
  const terms = await priced(parts, { subject, terms: deployment, given, options }, trial);
  const receipt = await client
    .send([raw.operations.create({ code, name, ...terms })], { ...options, debits: debitsOf(given) })
    .catch(explainWith(parts, terms, trial));
  return { ...receipt, name, account, code };
}

/** Without `options` the operation counts as encrypted, as `send` would have it. */
export async function prepareCall(parts: Parts, ...[name, method, terms = {}, options]: Parameters<ProgramClient["call"]>) {
  const { raw } = parts.reader;
  checkKeys(terms, TERM_KEYS, 'call("vault", "deposit", { pay: "10 USD" })');
  const [program, description] = [accountOf(name), await descriptionOf(parts, name, method)];
  const given = await givenOf(parts, description, terms);
  const subject = `${method} of ${show(name)} was not sent`;
  const trial: Trial = (tried) => raw.view({ program, method, ...tried });
  const fields = await priced(parts, { subject, terms, given, options }, trial);
  const operation: ModuleOperation = raw.operations.call({ program, method, ...fields });
  return { operation, description, debits: debitsOf(given), explain: explainWith(parts, fields, trial) };
}

export async function call(parts: Parts, ...[name, method, terms, options]: Parameters<ProgramClient["call"]>) {
  const { operation, description, debits, explain } = await prepareCall(parts, name, method, terms, options);
  const receipt = await parts.client.send([operation], { ...options, debits }).catch(explain);
  // The call has happened, so a failed read must not look like its failure.
  const output = await outputOf(parts, receipt, description).catch((error: unknown) => {
    if (!(error instanceof ClientError)) throw error;
  });
  return { ...receipt, ...output };
}

export async function view(parts: Parts, ...[name, method, terms = {}, options]: Parameters<ProgramClient["view"]>) {
  const { client, reader } = parts;
  checkKeys(terms, [...ARGUMENT_KEYS, "caller"], 'view("vault", "sharesOf", { args: { owner } })');
  const [program, description] = [accountOf(name), await descriptionOf(parts, name, method)];
  const caller = terms.caller === undefined ? (client.account ?? NOBODY) : idOf(terms.caller, "caller");
  const given = { ...(await givenOf(parts, description, terms)), caller };
  const trial: Trial = (tried) => reader.raw.view({ program, method, ...tried }, options);
  const { output, fuelUsed, deposit } = await tryOut(`${method} of ${show(name)} fails`, given, trial);
  return { output, result: await reader.decode(description, output), fuelUsed, deposit: describeUnits(deposit, await client.asset()) };
}

async function descriptionOf({ reader }: Parts, name: string, method: string): Promise<MethodDescription | undefined> {
  const methods = await reader.methods(name);
  const callable = [...methods.keys()].filter((each) => !limits.RESERVED_METHODS.includes(each));
  if (callable.includes(method)) return methods.get(method);
  const detail = `${show(method)} cannot be called${meantHint(String(method), callable)}. The methods are ${callable.join(", ")}`;
  throw refusal(`${show(name)} was not called`, "noMethod", detail);
}

async function unitsOf({ client, session }: Parts, amount: string) {
  if (typeof amount !== "string") throw inputError(`An amount is a string such as "12.50 USD", not ${show(amount)}.`);
  return amountOf({ session, resolveAsset: client.asset }, { amount, name: undefined });
}

async function givenOf(parts: Parts, description: MethodDescription | undefined, given: ProgramArguments): Promise<Given> {
  const { asset, units } = given.pay === undefined ? { asset: 0, units: 0n } : await unitsOf(parts, given.pay);
  return { input: await parts.reader.encode(description, given), asset, amount: units };
}

const debitsOf = ({ asset, amount }: Given): readonly number[] => (amount === 0n ? [] : [asset]);

async function tryOut(subject: string, tried: Parameters<Trial>[0], trial: Trial) {
  if (tried.input.length > limits.VIEW_INPUT_BYTES_MAX)
    throw inputError(`A node tries at most ${limits.VIEW_INPUT_BYTES_MAX} bytes of input. To send more, give the call's fuel.`);
  const outcome = readValue(await trial(tried));
  if (outcome?.result === "ok") return outcome;
  throw refusal(subject, outcome?.result ?? "programNotFound", outcome?.message);
}

/** The chain stores no reason for a trap, so a trial adds one. Only a proven failure shows that the call is public by now. */
const explainWith =
  (parts: Parts, { input, asset, amount, fuel }: Given & { readonly fuel: number }, trial: Trial) =>
  async (error: unknown): Promise<never> => {
    if (!(error instanceof ClientError) || error.reason !== "trapped" || input.length > limits.VIEW_INPUT_BYTES_MAX) throw error;
    const { message, type, reason, receipt, mayBePublic } = error;
    if (receipt === undefined || receipt.proven === "none") throw error;
    const read = await trial({ input, asset, amount, caller: senderOf(parts) });
    const tried = read.ok ? read.value : undefined;
    const why = tried?.result === "ok" && tried.fuelUsed > fuel ? `It needs ${tried.fuelUsed} fuel. Give fuel or --fuel` : tried?.message;
    if (!why) throw error;
    const { advice } = refusal("", reason, why);
    throw new ClientError(`${message} A trial says: ${advice}`, { type, reason, advice, receipt, mayBePublic });
  };

interface Pricing {
  readonly subject: string;
  readonly terms: ProgramTerms;
  readonly given: Given;
  readonly options: OperationOptions | undefined;
}

/** The fields of an operation, with what the caller has left out. CL47: a trial would show an encrypted call to the node. */
async function priced(parts: Parts, { subject, terms, given, options }: Pricing, trial: Trial) {
  const caller = senderOf(parts);
  if (terms.fuel !== undefined && !(Number.isInteger(terms.fuel) && terms.fuel > 0 && terms.fuel <= limits.FUEL_MAX))
    throw inputError(`\`fuel\` is a whole number from 1 to ${limits.FUEL_MAX}, not ${show(terms.fuel)}.`);
  const limit = terms.depositMax === undefined ? undefined : await unitsOf(parts, terms.depositMax);
  const feeAsset = await parts.client.asset();
  if (limit !== undefined && limit.asset !== feeAsset.asset) throw inputError(`Deposits are paid in ${feeAsset.symbol}.`);
  const isTried = terms.fuel === undefined && !(await willSeal(parts.client, options));
  const [status, tried] = await Promise.all([statusOf(parts), isTried ? tryOut(subject, { ...given, caller }, trial) : undefined]);
  const gasPriceMax = await gasPriceMaxOf(parts, subject, status.gasPrice);
  const cellDeposit = limit === undefined ? await cellDepositOf(parts, subject, status.cellDeposit) : 0n;
  const { cells, timerFuel } = DEPOSITS_MAX[terms.fuel === undefined ? "defaultFuel" : "namedFuel"];
  const most = limit?.units ?? cells * cellDeposit + BigInt(limits.gasOfFuel(timerFuel)) * BigInt(gasPriceMax);
  if (tried !== undefined && tried.deposit > most) {
    const taken = describeUnits(tried.deposit, feeAsset);
    throw refusal(subject, "depositAbove", `It would take ${taken} for cells and timers. To agree, give depositMax or --deposit-max`);
  }
  const expected = tried === undefined || limit !== undefined ? most : 2n * (tried.deposit + cellDeposit);
  const depositMax = expected < most ? expected : most;
  const fuel = terms.fuel ?? (tried === undefined ? UNTRIED_FUEL : Math.min(limits.FUEL_MAX, Math.ceil(1.2 * tried.fuelUsed)));
  return { ...given, gasPriceMax, fuel, depositMax };
}

async function outputOf(parts: Parts, { hash, height }: Receipt, description?: MethodDescription): Promise<ProgramOutput | undefined> {
  const { reader } = parts;
  for (let before: string | undefined, hasMore = true; hasMore; hasMore = before !== undefined) {
    const page = readValue(
      await reader.raw.events.called({ height, where: { caller: senderOf(parts) }, before, count: 100 }, { minHeight: height }),
    );
    const { output, outputBytes, fuelUsed = 0 } = page.events.find(({ transaction }) => transaction === hash)?.fields ?? {};
    if (output !== undefined)
      return { output, fuelUsed, result: output.length === outputBytes ? await reader.decode(description, output) : undefined };
    before = page.next;
  }
  return undefined;
}

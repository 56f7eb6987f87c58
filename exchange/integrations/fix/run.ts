/** Runs `sealstone fix`: checks its options, and serves until SIGINT or SIGTERM. */

import { existsSync } from "node:fs";
import { isIP } from "node:net";
import process from "node:process";
import { CommandFailure, messageOf, systemCodeOf, usageFailure } from "../../../command/failure.ts";
import { isLoopback } from "../../../command/hosts.ts";
import { type JsonChoice, printResult } from "../../../command/result.ts";
import { clientOf, orFail, printable, type TrustChoice } from "../../../command/sdk/client.ts";
import { type MetricsChoice, watchFeeFunds } from "../../../command/sdk/fee_funds/watch.ts";
import { keepCheckpoint, whenNodeIsUp, withStoredCheckpoint } from "../../../command/sdk/restart.ts";
import { readSigner, type SignerChoice } from "../../../command/sdk/testnet_account.ts";
import { disableDebuggerSignal } from "../../../command/signals.ts";
import { readTextFile } from "../../../node/config/text_file.ts";
import { FeeReserve } from "../orders/fee_reserve.ts";
import { loadCodec } from "./codec.ts";
import { Gateway, type GatewayOptions, LIMITS } from "./gateway.ts";
import { readResetTime } from "./trading_day.ts";
import { connectFixVenue } from "./venue.ts";

export interface FixChoice extends TrustChoice, SignerChoice, JsonChoice, ListeningChoice, MetricsChoice {
  readonly data: string;
  readonly otherNode?: readonly string[];
  readonly resetTime: string;
  readonly cancelOnDisconnect?: true;
}

interface ListeningChoice extends Readonly<Record<"host" | "port" | "compId" | "clientCompId", string>> {
  readonly passwordFile?: string | undefined;
}

const PASSWORD_CHARACTERS_MIN = 16;

/** Returns false if orders that it had to cancel may still be open. Throws CommandFailure. */
export async function runFix(choice: FixChoice): Promise<boolean> {
  disableDebuggerSignal();
  const listening = await readListening(choice, process.env);
  const dayOf = readResetTime(choice.resetTime);
  const codec = await loadCodec();
  const client = clientOf({ ...(await withStoredCheckpoint(choice)), others: choice.otherNode ?? [] }, await readSigner(choice));
  const cancelOnDisconnect = choice.cancelOnDisconnect === true;
  const reserve = new FeeReserve(client, { log });
  async function start() {
    const venue = await connectFixVenue(client);
    await reserve.funds.refresh();
    const gateway = new Gateway({
      ...listening,
      venue,
      reserves: [reserve],
      codec,
      directory: choice.data,
      cancelOnDisconnect,
      dayOf,
      limits: LIMITS,
      log,
    });
    return { venue, gateway, port: await gateway.start() };
  }
  const { promise: stopped, resolve: stop } = Promise.withResolvers<unknown>();
  // At a first start, a node that does not respond is more likely a wrong address.
  const { venue, gateway, port } = await orFail(existsSync(choice.data) ? whenNodeIsUp(start, { log }) : start());
  using _funds = await watchFeeFunds([reserve.funds], { metrics: choice.metrics, log });
  const ending = new AbortController();
  process.once("SIGINT", stop).once("SIGTERM", stop);
  const { host, compId, clientCompId } = listening;
  const agent = venue.signer === venue.owner ? "" : " as its agent";
  const text = `FIX 4.4 on ${host} port ${port}, ${clientCompId} to ${compId}, trading for ${venue.owner}${agent}`;
  printResult({ host, port, compId, clientCompId, owner: venue.owner, signer: venue.signer }, { json: choice.json, text, pipe: "text" });
  try {
    await orFail(Promise.race([stopped, gateway.failed, keepCheckpoint([client], choice, { log, signal: ending.signal })]));
  } catch (cause) {
    log("the gateway has failed; its orders stay on the chain, and a restart with the same --data reports what became of them");
    if (systemCodeOf(cause) !== "ERR_SQLITE_ERROR") throw cause;
    throw new CommandFailure("environment", `${choice.data} cannot be written: ${messageOf(cause)}`, { cause });
  } finally {
    ending.abort();
    process.off("SIGINT", stop).off("SIGTERM", stop);
  }
  const open = await gateway.stop();
  log(`stopped with ${open} orders open or pending`);
  return open === 0 || !cancelOnDisconnect;
}

/** FX10. Throws CommandFailure "usage". */
export async function readListening(
  choice: ListeningChoice,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<Pick<GatewayOptions, "host" | "port" | "compId" | "clientCompId" | "password">> {
  const { port, compId, clientCompId, passwordFile } = choice;
  // A name could resolve to any address.
  const host = choice.host === "localhost" ? "127.0.0.1" : choice.host;
  if (isIP(host) === 0) throw usageFailure(`--host must be an IP address of this machine, not ${JSON.stringify(host)}`);
  if (!/^\d{1,5}$/.test(port) || Number(port) > 65_535) throw usageFailure(`--port must be from 0 to 65535, not ${JSON.stringify(port)}`);
  if (![compId, clientCompId].every((id) => /^[!-~]{1,64}$/.test(id)))
    throw usageFailure("--comp-id and --client-comp-id must have 1 to 64 ASCII characters, without spaces");
  const password = (passwordFile === undefined ? environment.SEALSTONE_FIX_PASSWORD : await readTextFile(passwordFile, "password"))?.trim();
  if (password === undefined && !isLoopback(host))
    throw usageFailure(`whoever reaches ${host} could trade with your key; give --password-file, or set SEALSTONE_FIX_PASSWORD`);
  if (password !== undefined && (password.length < PASSWORD_CHARACTERS_MIN || password.length > 256 || /\p{Cc}/u.test(password)))
    throw usageFailure(`the password must be one line of ${PASSWORD_CHARACTERS_MIN} to 256 characters; "openssl rand -hex 16" makes one`);
  return { host, port: Number(port), compId, clientCompId, password };
}

const log = (line: string): void => void process.stderr.write(`${new Date().toISOString()} ${printable(line)}\n`);

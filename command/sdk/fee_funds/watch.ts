/** What every program that pays fees runs beside its work: it reads its balances, warns, and serves them as metrics (FM1). */

import { Option } from "commander";
import type { Client } from "../../../client/modules/client.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import type { MetricKinds } from "../../../node/rpc/metrics/metric_kinds.ts";
import type { AddMetrics, Listening, MetricsServer } from "../../../node/rpc/metrics/program_server.ts";
import { CommandFailure, messageOf, usageFailure } from "../../failure.ts";
import { pause } from "../../pause.ts";
import { clientOf, printable, type TrustChoice } from "../client.ts";
import { warn } from "../outcome.ts";
import { readSigner, type SignerChoice } from "../testnet_account.ts";
import { serviceFundsOf } from "./account.ts";
import { FeeFunds, type FundsReading } from "./funds.ts";

export interface MetricsChoice {
  readonly metrics?: Listening | undefined;
}

interface Watching extends MetricsChoice {
  readonly log?: (line: string) => void;
  /** The program's own. */
  readonly addMetrics?: AddMetrics;
}

const FLAG = "--metrics <[host:]port>";
const ABOUT = "serve Prometheus metrics at /metrics there; the default host is 127.0.0.1";
const READ_EVERY_MS = 10_000;

/** `--metrics` for a table of commands, and for a command that is built by hand. */
export const METRICS = { [FLAG]: { about: ABOUT, parse: listeningOf } } as const;
export const metricsOption = (): Option => new Option(FLAG, ABOUT).argParser(listeningOf);

/** Watches until the result is disposed of. A client stands for its account, with the reserve of a service. */
export async function watchFeeFunds(payers: readonly (Client | FeeFunds)[], watching: Watching): Promise<Disposable> {
  const { metrics, addMetrics, log = (line: string) => warn(printable(line)) } = watching;
  const all = payers.map((payer) => (payer instanceof FeeFunds ? payer : new FeeFunds(serviceFundsOf(payer), log)));
  const add: AddMetrics = (kinds) => {
    addFundsMetrics(kinds, all);
    addMetrics?.(kinds);
  };
  const server = metrics && (await tryToServe(add, metrics, log));
  const ending = new AbortController();
  const { signal } = ending;
  async function repeat(funds: FeeFunds): Promise<void> {
    for (; !signal.aborted; await pause(READ_EVERY_MS, signal)) {
      await funds.refresh(signal).catch((error: unknown) => {
        // The program itself reports a node that does not answer.
        if (!(error instanceof ClientError) && !signal.aborted) log(`the money for fees cannot be read: ${messageOf(error)}`);
      });
    }
  }
  for (const funds of all) void repeat(funds);
  return {
    [Symbol.dispose]() {
      ending.abort();
      server?.close();
    },
  };
}

/** `watchFeeFunds` for a command whose own client is out of reach. It proves nothing, so it needs no checkpoint. */
export const watchSigner = async (choice: TrustChoice & SignerChoice & MetricsChoice): Promise<Disposable> =>
  watchFeeFunds([clientOf({ node: choice.node, chain: choice.chain }, await readSigner(choice))], choice);

export function addFundsMetrics({ gauge }: MetricKinds, all: readonly FeeFunds[]): void {
  function add(name: string, help: string, pick: (reading: FundsReading, funds: FeeFunds) => number): void {
    const samples = () =>
      all.flatMap((funds) => {
        if (funds.reading === undefined) return [];
        const { chain, account, asset } = funds.reading;
        return [[{ chain, account, asset }, pick(funds.reading, funds)] as const];
      });
    gauge(`fee_funds_${name}`, help, samples, ["chain", "account", "asset"]);
  }
  add("balance", "What the account has for its fees, in whole units", ({ balance }) => balance);
  add("reserve", "What it needs to cancel and close", ({ reserve }) => reserve);
  add("left_seconds", "The time until it reaches the reserve, at the last day's rate", (_, { secondsLeft }) => secondsLeft);
  add("low", "1 while the program warns", (_, { level }) => Number(level !== "enough"));
}

/** Prices and quotes must not stop because a port is taken. Prometheus reports the missing target. */
async function tryToServe(add: AddMetrics, listening: Listening, log: (line: string) => void): Promise<MetricsServer | undefined> {
  const { serveProgramMetrics } = await import("../../../node/rpc/metrics/program_server.ts");
  try {
    const server = await serveProgramMetrics(add, listening);
    log(`metrics on port ${server.port}`);
    return server;
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    log(`warning: ${error.message}`);
    return undefined;
  }
}

function listeningOf(text: string): Listening {
  const [, host = "127.0.0.1", port] = /^(?:\[?(.+?)\]?:)?(\d{1,5})$/.exec(text) ?? [];
  if (!(Number(port) < 65_536)) throw usageFailure("--metrics must be a port, or a host and a port such as 0.0.0.0:9470");
  return { host, port: Number(port) };
}

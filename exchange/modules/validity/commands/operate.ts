/** `sealstone private operate`: runs a rollup's operator until a signal ends it (ZK12). */

import process from "node:process";
import type { Command } from "commander";
import { durationOf } from "../../../../command/duration.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import { printable, sent } from "../../../../command/sdk/client.ts";
import { type MetricsChoice, metricsOption, watchSigner } from "../../../../command/sdk/fee_funds/watch.ts";
import { startWhenUp, withLastingTrust } from "../../../../command/sdk/restart.ts";
import { URL_BYTES_MAX } from "../api.ts";
import type { Operator, OperatorEvent } from "../client/operator.ts";
import { isSafeUrl } from "../client/operator_link.ts";
import { EXPIRY_MARGIN_MS } from "../wire/operator.ts";
import { ASSET, addSigned, choiceOf, type Options, signerOf } from "./options.ts";

interface OperateOptions extends Options, MetricsChoice {
  readonly data: string;
  readonly host: string;
  readonly port: string;
  readonly url?: string;
  readonly gather: string;
}

type Event = OperatorEvent | { readonly type: "serving"; readonly rollup: number; readonly url: string } | { readonly type: "ready" };

export function addOperate(parent: Command): void {
  addSigned(parent, "operate", "for the operator: serve wallets, and prove and settle their payments, until SIGINT or SIGTERM; needs o1js")
    .argument(...ASSET)
    .requiredOption("--data <directory>", "where view keys and waiting payments are kept; they are secret")
    .option("--host <address>", "where to listen", "127.0.0.1")
    .option("--port <number>", "0 takes a free one", "0")
    .option("--url <url>", "the https address of your proxy, which is put on the chain; default: the listening one, for this machine")
    .option("--gather <time>", "how long the first payment of a batch waits for others", "1s")
    .addOption(metricsOption())
    .action(operate);
}

async function operate(asset: string | undefined, options: OperateOptions): Promise<void> {
  const port = integerOf(options.port, { name: "--port", min: 0, max: 65_535, fallback: 0 });
  const gatherMs = durationOf(options.gather, { name: "--gather", plainUnit: "s", minMs: 0, maxMs: EXPIRY_MARGIN_MS });
  const { host, url = `http://${host.includes(":") ? `[${host}]` : host}` } = options;
  if (!isSafeUrl(url) || new TextEncoder().encode(url).length > URL_BYTES_MAX)
    throw usageFailure(`wallets send secrets, so give --url an https address of at most ${URL_BYTES_MAX} bytes`);
  const [{ openOperatorStore, serveWallets }, { startProver }, { requireLibrary }] = await Promise.all([
    import("../node/operator_host.ts"),
    import("../node/kimchi/prover.ts"),
    import("../node/kimchi/library.ts"),
  ]);
  requireLibrary();
  const [choice, client] = [choiceOf(asset, options), await signerOf(await withLastingTrust(options))];
  const onEvent = (event: Event): void => void process.stdout.write(`${options.json === true ? JSON.stringify(event) : textOf(event)}\n`);
  using _funds = await watchSigner(options);
  const stopping = new AbortController();
  const undo: (() => unknown)[] = [];
  const stop = (): void => stopping.abort();
  process.once("SIGINT", stop).once("SIGTERM", stop);
  try {
    const store = openOperatorStore(options.data);
    undo.push(() => store.close());
    const operator: Operator = await sent(startWhenUp(() => client.operate({ ...choice, store }), stopping.signal));
    const server = await serveWallets(operator.fetch, { host, port });
    const prover = startProver(operator.shape, { version: operator.version });
    undo.push(() => server.stop(), prover.stop);
    stopping.signal.addEventListener("abort", () => void prover.stop());
    await sent(operator.setUrl(options.url ?? server.url));
    onEvent({ type: "serving", rollup: operator.rollup, url: options.url ?? server.url });
    await prover.key;
    onEvent({ type: "ready" });
    await sent(operator.run({ prover, signal: stopping.signal, gatherMs, onEvent }));
  } catch (error) {
    if (!stopping.signal.aborted) throw error;
  } finally {
    process.off("SIGINT", stop).off("SIGTERM", stop);
    for (const step of undo.reverse()) await step();
  }
}

function textOf(event: Event): string {
  if (event.type === "serving") return `serving rollup ${event.rollup} at ${event.url}; compiling the circuit`;
  if (event.type === "ready") return "the circuit is compiled";
  if (event.type === "proving") return `proving batch ${event.batch}: transfers ${event.transfers}, accounts ${event.accounts}`;
  if (event.type === "settled") return `block ${event.height} has settled batch ${event.batch}; its proof took ${event.proveMs} ms`;
  if (event.type === "dropped")
    return `dropped the sheets of accounts ${event.accounts.join(", ")}: expired, to a payee who leaves, or no longer allowed`;
  return `will try again: ${printable(event.message)}`;
}

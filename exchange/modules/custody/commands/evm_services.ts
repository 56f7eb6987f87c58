/** The programs that run beside a venue: `custody witness`, `custody relay` and `custody watch`. */

import process from "node:process";
import type { Signer } from "../../../../client/index.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { clientOf, printable, type TrustChoice } from "../../../../command/sdk/client.ts";
import { duration, integer, type Parse, required, TRUST } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { serviceFundsOf } from "../../../../command/sdk/fee_funds/account.ts";
import { FeeFunds, type ReadFunds } from "../../../../command/sdk/fee_funds/funds.ts";
import { addFundsMetrics, METRICS, type MetricsChoice, watchFeeFunds } from "../../../../command/sdk/fee_funds/watch.ts";
import { withLastingTrust } from "../../../../command/sdk/restart.ts";
import { readSigner } from "../../../../command/sdk/testnet_account.ts";
import { asUsage } from "../../../command/sdk/trading.ts";
import { custody } from "../client/index.ts";
import { parseEtherPrice } from "./evm/fee_quote.ts";
import { createRelayer, ETHEREUM } from "./evm/relayer.ts";
import { GWEI } from "./evm/sender.ts";
import { INTERVAL_MS, runService, type Service, type ServiceOptions } from "./evm/service.ts";
import { createWatcher } from "./evm/watcher.ts";
import { createWitness } from "./evm/witness.ts";
import { address, EVM_KEY, EVM_NODE, type EvmNodeChoice, failing, providerOf, secondProviderOf, signerOf, unitsOf } from "./evm_options.ts";

interface ServiceInput extends TrustChoice, EvmNodeChoice, MetricsChoice {
  readonly evmKeyFile: string;
  readonly interval?: number;
}

type Create = (options: ServiceOptions, signal: AbortSignal) => Service | Promise<Service>;

const gwei: Parse<bigint> = (text, { name }) => {
  const wei = unitsOf(text, 9);
  if (wei <= 0n) throw usageFailure(`${name} must be above 0`);
  return wei;
};

const etherPrice: Parse<string> = (text) => {
  asUsage(() => parseEtherPrice(text));
  return text;
};

const SERVICE = {
  ...EVM_KEY,
  ...EVM_NODE,
  ...METRICS,
  "--interval <time>": {
    about: `the pause between two looks at the chains (default: ${INTERVAL_MS / 1_000}s)`,
    parse: duration({ plainUnit: "s", minMs: 100, maxMs: 60_000 }),
  },
  ...TRUST,
  "--checkpoint <epoch:hash[:timeMs]>": 'a validator set that you trust, or "genesis"; default: the one that the last run has stored',
} as const;
/** CU7: without it, a node could prove the records of a chain that it has made up. */
const PINNED = { "--chain <id>": required("the id of the venue's chain; every record is proven under it") } as const;

export const SERVICE_COMMANDS: CommandTable = {
  "custody witness": command({
    about: "report finalized deposits and sign proven withdrawals and voids, until SIGINT or SIGTERM",
    input: {
      "--seed-file <file>": "the witness's account; default: SEALSTONE_SEED",
      "--second-evm-url-file <file>": "a file with the address of an independent EVM provider; only what both show is reported",
      "--ether-price <price>": {
        about: "for a fee that follows gas: one ether in the asset, or the address of a Chainlink feed of that",
        parse: etherPrice,
      },
      ...SERVICE,
      ...PINNED,
    },
    examples: ["custody witness --chain ID --seed-file witness.seed --evm-key-file witness.key --evm-url-file provider.url"],
    async run(input) {
      const account = await readSigner(input);
      await serve(input, account, async (options, signal) => {
        const secondEvm = await secondProviderOf(input, signal);
        if (secondEvm === undefined) log("warning: no second EVM provider is set, so this witness believes whatever the first one says");
        return createWitness({ ...options, account: account.id, secondEvm, etherPrice: input.etherPrice });
      });
    },
  }),
  "custody relay": command({
    about: "request, pay and void signed withdrawals on the EVM chain, until SIGINT or SIGTERM; its key needs ether",
    input: {
      "--gas-price-max <gwei>": {
        about: `wait while gas costs more (default: ${ETHEREUM.gasPriceMax / GWEI} on Ethereum, else none)`,
        parse: gwei,
      },
      ...SERVICE,
    },
    examples: ["custody relay --evm-key-file relayer.key --evm-url-file provider.url"],
    run: (input) => serve(input, undefined, (options) => createRelayer({ ...options, gasPriceMax: input.gasPriceMax })),
  }),
  "custody watch": command({
    about: "pause the contract on a request without a record, and audit the books, until SIGINT or SIGTERM; its key needs ether",
    input: {
      "--contract <address>": { about: "with --evm-chain-id: lets it pause even if it starts while its node is down", parse: address },
      "--evm-chain-id <n>": { about: "the id of the contract's chain", parse: integer(1, Number.MAX_SAFE_INTEGER) },
      "--successor <address>": { about: "let the first contract move its funds to this one", parse: address },
      ...SERVICE,
      ...PINNED,
    },
    examples: ["custody watch --chain ID --evm-key-file watcher.key --evm-url-file provider.url --metrics 9470"],
    async run({ contract, evmChainId, ...input }) {
      const deployment = contract === undefined || evmChainId === undefined ? undefined : { contract, evmChainId };
      if (deployment === undefined && (contract ?? evmChainId) !== undefined)
        throw usageFailure("--contract and --evm-chain-id go together");
      await serve(input, undefined, (options) => createWatcher({ ...options, deployment, successor: input.successor }));
    },
  }),
};

const log = (line: string): void => void process.stderr.write(`${new Date().toISOString()} ${printable(line)}\n`);

/** 100,000 gas at 50 gwei. */
const ETHER_RESERVE = 0.005;

/** Relayers and watchers pay on the EVM chain, and read that balance anyway. */
function etherFundsOf({ readings }: Service, account: string): ReadFunds {
  const fixed = { chain: "evm", account, asset: "ETH", reserve: ETHER_RESERVE, remedy: "Send ether to that address." };
  return () => Promise.resolve(readings.ether_balance === undefined ? undefined : { ...fixed, balance: readings.ether_balance });
}

const serve = failing(async (input: ServiceInput, account: Signer | undefined, create: Create) => {
  const stopping = new AbortController();
  const { signal } = stopping;
  const [evm, signer] = [await providerOf(input, signal), await signerOf(input)];
  const client = clientOf(await withLastingTrust(input), account);
  const service = await create({ custody: client.use(custody).custody, evm, signer, log }, signal);
  const funds = [new FeeFunds(account === undefined ? etherFundsOf(service, signer.address) : serviceFundsOf(client), log)];
  const { serveMetrics } = await import("../node/service_metrics.ts");
  const server = input.metrics && (await serveMetrics(service, input.metrics, (kinds) => addFundsMetrics(kinds, funds)));
  using _funds = await watchFeeFunds(funds, { log });
  const stop = (): void => stopping.abort();
  process.once("SIGINT", stop).once("SIGTERM", stop);
  log(`started with the EVM address ${signer.address}${server === undefined ? "" : `; metrics on port ${server.port}`}`);
  try {
    await runService(service, { signal, intervalMs: input.interval });
  } finally {
    server?.close();
    process.off("SIGINT", stop).off("SIGTERM", stop);
  }
});

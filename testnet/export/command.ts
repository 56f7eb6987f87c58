/** `sealstone testnet export compose|k8s|systemd DIR`: writes a testnet for several machines, with the testnet's short timeouts and
 *  funded accounts. */

import { randomBytes } from "node:crypto";
import process from "node:process";
import { EXIT_CODES } from "../../command/failure.ts";
import { createOutput } from "../../command/output.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { withFinality } from "../../crypto/planned_finality.ts";
import { withLatestMarkets } from "../../crypto/planned_markets.ts";
import { withRevision } from "../../crypto/planned_revision.ts";
import { validatorFromJson } from "../../node/config/genesis_file.ts";
import { assert } from "../../types/assert.ts";
import { toHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import { Epoch, TimestampMs } from "../../types/ids.ts";
import { DEFAULT_MARKET_FIGURES } from "../../types/markets/parameters.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { activatedOf, activationPlanOf } from "../modules/activation.ts";
import type { ModuleService, TestnetModule } from "../modules/module_testnet.ts";
import { accountsJson } from "../network/accounts_file.ts";
import { withTestnetSymbols } from "../network/dev_chain.ts";
import { deriveAccounts } from "../network/network_files.ts";
import { FEE_ASSET, PREFUNDED_AMOUNT, parametersFor } from "../network/parameters.ts";
import { type NewNetwork, startHint, writeDeployment } from "./deployment.ts";
import { EXPORT_USAGE, type ExportOptions, parseExportOptions } from "./options.ts";

const ACCOUNTS = 16;

/** Takes the arguments after `export`, and resolves to the exit code. */
export async function runExport(args: readonly string[], modules: readonly TestnetModule[]): Promise<number> {
  const parsed = parseExportOptions(args);
  if (parsed.type === "help") {
    process.stdout.write(`${EXPORT_USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const { options } = parsed;
  const output = createOutput({ json: options.json, stdout: process.stdout, stderr: process.stderr, nowMs: () => performance.now() });
  const { directory, files, geneses, services, peers } = await exportTestnet(options, modules);
  const several = options.clusters && { chainIds: geneses.map(chainIdOf), services };
  const what = [
    `${several ? `${options.clusters} clusters of ` : ""}${options.validators} validators`,
    ...(options.isClosed ? ["their full nodes"] : []),
    ...services,
  ].join(", ");
  output.say(`${what} in ${options.directory}. Next: ${startHint(options.engine, options.directory, peers)}`);
  output.event({ type: "exported", engine: options.engine, directory, files, ...several });
  return EXIT_CODES.ok;
}

/** Writes the files. Throws CommandFailure. */
export async function exportTestnet(options: ExportOptions, modules: readonly TestnetModule[]) {
  const network = await testnetOf(options, modules);
  return { ...(await writeDeployment(options, network)), services: network.services?.map(({ name }) => name) ?? [] };
}

/** All clusters fund the same accounts. TN36: where a module has a service, they activate it, and the issuer is their venue. */
async function testnetOf(options: ExportOptions, modules: readonly TestnetModule[]): Promise<NewNetwork> {
  const { application, finality, revision = LATEST_REVISION, clusters = 1 } = options;
  const [issuer, ...accounts] = deriveAccounts(randomBytes(32), ACCOUNTS + 1);
  assert(issuer !== undefined, "the first derived account is the issuer");
  const isLedger = application === "ledger";
  const served = isLedger && clusters > 1 ? modules.filter(({ service }) => service !== undefined) : [];
  const activated = [...new Set(served.flatMap(({ name }) => activatedOf(modules, { moduleName: name, application })))];
  const plan = await activationPlanOf(activated, {}, issuer.account);
  const services = served.flatMap(({ service }) => (service === undefined ? [] : servicesOf(service, clusters)));
  const funded = [...accounts, ...(plan === undefined ? [] : [issuer]), ...services];
  const assets = isLedger ? [{ asset: FEE_ASSET, decimals: 6, issuer: issuer.account }] : [];
  const withRules = (genesis: Genesis): Genesis => withRevision(withFinality(genesis, finality), revision);
  const withModules = (genesis: Genesis): Genesis => {
    if (plan === undefined) return withRules(genesis);
    const markets = { ...DEFAULT_MARKET_FIGURES, venue: issuer.account, subaccountFee: 1_000n };
    const named = withTestnetSymbols(plan, { assets, registrar: issuer.account });
    return withRules(withLatestMarkets({ ...genesis, markets, plan: named }));
  };
  return {
    services,
    accountFiles: [{ path: "accounts.json", text: accountsJson(issuer, accounts) }],
    genesisOf: async (validators) =>
      withModules({
        name: "sealstone-testnet",
        application,
        timeMs: TimestampMs.of(Date.now()),
        epoch: Epoch.ZERO,
        parameters: parametersFor(application, 0),
        validators: validators.map(validatorFromJson),
        assets,
        balances: isLedger ? funded.map(({ account }) => ({ account, asset: FEE_ASSET, amount: PREFUNDED_AMOUNT })) : [],
      }),
  };
}

/** One for each cluster after the first, with an account of its own. */
function servicesOf({ name, argumentsOf }: ModuleService, clusters: number) {
  return deriveAccounts(randomBytes(32), clusters - 1).map(({ account, seed }, index) => {
    return { name: `${name}-c${index + 1}`, peer: index + 1, account, seed: toHex(seed), argumentsOf };
  });
}

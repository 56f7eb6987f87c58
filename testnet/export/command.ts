/** `sealstone testnet export compose|k8s|systemd DIR`: writes a testnet for several machines, with the testnet's short timeouts and
 *  funded accounts. */

import { randomBytes } from "node:crypto";
import process from "node:process";
import { EXIT_CODES } from "../../node/command/failure.ts";
import { createOutput } from "../../node/command/output.ts";
import { validatorFromJson } from "../../node/config/genesis_file.ts";
import { assert } from "../../types/assert.ts";
import { Epoch, TimestampMs } from "../../types/ids.ts";
import { accountsJson, deriveAccounts } from "../network_files.ts";
import { FEE_ASSET, PREFUNDED_AMOUNT, parametersFor } from "../parameters.ts";
import { type NewNetwork, startAdvice, writeDeployment } from "./deployment.ts";
import { EXPORT_USAGE, type ExportOptions, parseExportOptions } from "./options.ts";

const ACCOUNTS = 16;

/** Takes the arguments after `export`, and resolves to the exit code. */
export async function runExport(args: readonly string[]): Promise<number> {
  const parsed = parseExportOptions(args);
  if (parsed.type === "help") {
    process.stdout.write(`${EXPORT_USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const { options } = parsed;
  const output = createOutput({ json: options.json, stdout: process.stdout, stderr: process.stderr, nowMs: () => performance.now() });
  const { directory, files } = await writeDeployment(options, testnetOf(options));
  output.say(`${options.validators} validators in ${options.directory}. Next: ${startAdvice(options.engine, options.directory)}`);
  output.event({ type: "exported", engine: options.engine, directory, files });
  return EXIT_CODES.ok;
}

function testnetOf({ application }: ExportOptions): NewNetwork {
  const [issuer, ...accounts] = deriveAccounts(randomBytes(32), ACCOUNTS + 1);
  assert(issuer !== undefined, "the first derived account is the issuer");
  const isLedger = application === "ledger";
  return {
    accountFiles: [{ path: "accounts.json", text: accountsJson(issuer, accounts) }],
    genesisOf: async (validators) => ({
      name: "sealstone-testnet",
      application,
      timeMs: TimestampMs.of(Date.now()),
      epoch: Epoch.ZERO,
      parameters: parametersFor(application, 0),
      validators: validators.map(validatorFromJson),
      assets: isLedger ? [{ asset: FEE_ASSET, decimals: 6, issuer: issuer.account }] : [],
      balances: isLedger ? accounts.map(({ account }) => ({ account, asset: FEE_ASSET, amount: PREFUNDED_AMOUNT })) : [],
    }),
  };
}

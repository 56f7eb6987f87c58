/** What the commands of custody read: the EVM node, EVM keys and addresses. Keys and secret URLs come from files, since flags are visible to
 *  every user of a machine. */

import { Option } from "commander";
import { CommandFailure, type FailureCode, usageFailure } from "../../../../command/failure.ts";
import { orFail } from "../../../../command/sdk/client.ts";
import { type Parse, required } from "../../../../command/sdk/command_input.ts";
import { readTextFile } from "../../../../node/config/text_file.ts";
import { parseUnits } from "../../../../types/assets/units.ts";
import { asUsage } from "../../../command/sdk/trading.ts";
import type { EvmProvider } from "../client/contract.ts";
import { EvmError, type EvmErrorCode } from "../client/evm_error.ts";
import { parseAddress } from "../crypto/address.ts";
import type { EvmAddress } from "../wire/terms.ts";
import { evmProvider } from "./evm/provider.ts";
import { type EvmSigner, evmSigner } from "./evm/signer.ts";

export const EVM_NODE = {
  "--evm-url <url>": () => new Option("--evm-url <url>", "the JSON-RPC address of an EVM node").env("SEALSTONE_EVM_URL"),
  "--evm-url-file <file>": "a file with that address, for one that holds an API key; it takes precedence",
} as const;

export const EVM_KEY = { "--evm-key-file <file>": required("a file with an EVM private key as 64 hex digits") } as const;

export const address: Parse<EvmAddress> = (text, { name }) => asUsage(() => parseAddress(text, name));

export const addresses: Parse<readonly EvmAddress[]> = (text, { name }) =>
  text.match(/[^\s,;]+/g)?.map((each, index) => asUsage(() => parseAddress(each, `address ${index + 1} of ${name}`))) ?? [];

export const unitsOf = (amount: string, decimals: number): bigint => asUsage(() => parseUnits(amount, decimals));

export interface EvmNodeChoice {
  readonly evmUrl?: string | undefined;
  readonly evmUrlFile?: string | undefined;
}

export const providerOf = async (choice: EvmNodeChoice, signal?: AbortSignal): Promise<EvmProvider> =>
  evmProvider(await urlOf(choice), { signal });

/** CU82. Undefined also for an empty file, as `network init` leaves it. */
export async function secondProviderOf(
  choice: EvmNodeChoice & { readonly secondEvmUrlFile?: string | undefined },
  signal: AbortSignal,
): Promise<EvmProvider | undefined> {
  const flag = "--second-evm-url-file";
  const url = choice.secondEvmUrlFile === undefined ? "" : await readOptionalSecret(choice.secondEvmUrlFile, flag);
  if (url === "") return undefined;
  if (URL.parse(url)?.href === URL.parse(await urlOf(choice))?.href)
    throw usageFailure(`${flag} must name another provider than the first`);
  return evmProvider(url, { signal });
}

async function urlOf({ evmUrl, evmUrlFile }: EvmNodeChoice): Promise<string> {
  const url = evmUrlFile === undefined ? evmUrl : await readSecret(evmUrlFile, "--evm-url-file");
  if (url === undefined) throw usageFailure("which EVM node? Give --evm-url or --evm-url-file, or set SEALSTONE_EVM_URL");
  return url;
}

export async function signerOf({ evmKeyFile }: { readonly evmKeyFile: string }): Promise<EvmSigner> {
  return evmSigner(await readSecret(evmKeyFile, "--evm-key-file"));
}

/** CU37: a message about a missing file would repeat a secret that was given in place of its path. */
async function readOptionalSecret(path: string, flag: string): Promise<string> {
  if (/^\s*(?:\w+:\/\/|(?:0x)?[0-9a-f]{64}\s*$)/i.test(path)) throw usageFailure(`${flag} takes the name of a file, not its content`);
  return (await readTextFile(path, `the ${flag}`)).trim();
}

async function readSecret(path: string, flag: string): Promise<string> {
  const text = await readOptionalSecret(path, flag);
  if (text === "") throw usageFailure(`the ${flag} ${path} is empty; fill it on this host`);
  return text;
}

const ENVIRONMENT_CODES: readonly EvmErrorCode[] = ["unanswered", "rateLimited", "pruned", "behind", "underpriced"];

/** Wraps a command's `run`, so that the errors of both chains end it with an exit code and a message. */
export function failing<Args extends unknown[]>(run: (...args: Args) => Promise<void>): (...args: Args) => Promise<void> {
  return (...args) =>
    orFail(run(...args)).catch((error: unknown) => {
      if (!(error instanceof EvmError)) throw error;
      const code: FailureCode = ENVIRONMENT_CODES.includes(error.code) ? "environment" : "usage";
      throw new CommandFailure(code, error.message);
    });
}

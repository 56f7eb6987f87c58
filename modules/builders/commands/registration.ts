/** `sealstone builder register | unbond | withdraw`: signs the operation with the builder's key, submits it, and waits until it is executed. */

import { createRpc } from "../../../client/rpc.ts";
import { reportFailure, usageFailure } from "../../../command/failure.ts";
import { readOptions, required } from "../../../command/options.ts";
import { chooseFormat, printResult } from "../../../command/result.ts";
import { accountOfKeys } from "../../../command/sdk/account.ts";
import { baseUrlOf, nameOf, REQUEST_DEADLINE_MS } from "../../../command/sdk/node_option.ts";
import { type BuilderNodeConfig, REGISTRATION_OPTIONS, readBuilderConfig } from "../../../node/builder/command_line.ts";
import { readGenesis } from "../../../node/config/genesis_file.ts";
import { builderAccountOf } from "../../../node/config/identity.ts";
import { readKeyFile } from "../../../node/config/key_store.ts";
import { readPassphrase } from "../../../node/config/passphrase.ts";
import { amountBelow } from "../../../node/config/whole_number.ts";
import { type AccountId, parseHash } from "../../../types/ids.ts";
import { type BuilderCommand, runBuilderOperation } from "./operation.ts";

type RegistrationCommand = BuilderCommand["name"];

const FOLLOW = { deadlineMs: 60_000, pauseMsMin: 50, pauseMsMax: 1_000 };

/** Runs one command and returns its exit code. Never rejects. */
export const runRegistration = (command: RegistrationCommand, arguments_: readonly string[]): Promise<number> =>
  register(command, arguments_).catch(reportFailure);

async function register(command: RegistrationCommand, arguments_: readonly string[]): Promise<number> {
  const { bond, recipient, ...common } = REGISTRATION_OPTIONS;
  const values = readOptions(arguments_, { ...common, ...(command === "register" ? { bond, recipient } : {}) });
  chooseFormat(values);
  const config = await readBuilderConfig(required(values.config, "--config FILE"));
  const baseUrl = values.rpc === undefined ? ownRpc(config) : baseUrlOf(values.rpc, "--rpc");
  const asked = commandOf(command, { bond: values.bond, recipient: values.recipient, config });
  const genesis = await readGenesis(config.genesis);
  const keys = await readKeyFile(config.keyFile, await readPassphrase(config.passphraseEnv, values["passphrase-file"]));
  builderAccountOf(genesis, keys, config);
  const rpc = createRpc({ baseUrl, deadlineMs: REQUEST_DEADLINE_MS });
  const operation = { command: asked, genesis, account: accountOfKeys(keys), rpc, baseUrl: nameOf(baseUrl), follow: FOLLOW };
  const { output, exitCode } = await runBuilderOperation(operation);
  printResult(output, { json: values.json });
  return exitCode;
}

function commandOf(
  name: RegistrationCommand,
  given: { readonly bond: string | undefined; readonly recipient: string | undefined; readonly config: BuilderNodeConfig },
): BuilderCommand {
  if (name !== "register") return { name };
  const { endpoint } = given.config.builder;
  return { name, bond: bondOf(required(given.bond, "--bond N")), recipient: accountOf(given.recipient), endpoint };
}

function bondOf(text: string): bigint {
  const bond = amountBelow(128).safeParse(text);
  if (!bond.success) throw usageFailure(`--bond ${bond.error.issues[0]?.message ?? "is no amount"}`);
  return bond.data;
}

function accountOf(text: string | undefined): AccountId | undefined {
  if (text === undefined) return undefined;
  const account = parseHash<AccountId>(text);
  if (account === undefined) throw usageFailure("--recipient must be an account: 64 lower-case hex digits");
  return account;
}

function ownRpc({ rpc }: BuilderNodeConfig): string {
  if (rpc.port === 0) throw usageFailure("the configuration names no fixed RPC port; give --rpc URL of a node of the chain");
  return `http://${rpc.host.includes(":") ? `[${rpc.host}]` : rpc.host}:${rpc.port}`;
}

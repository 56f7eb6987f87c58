/** HG17: makes the gateway's keys, and gives or ends its agents' rights. Only this file signs with the owner's key. */

import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { asInput } from "../../../client/modules/assets.ts";
import type { Client } from "../../../client/modules/client.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import { parseUnits } from "../../../client/units.ts";
import { usageFailure } from "../../../command/failure.ts";
import { clientOf, printable, type TrustChoice } from "../../../command/sdk/client.ts";
import { storeCheckpoint, withStoredCheckpoint } from "../../../command/sdk/restart.ts";
import { toHex } from "../../../types/bytes.ts";
import { findTradedAsset } from "../../client/catalog.ts";
import { openSubaccount, serve, setAgent } from "../../client/market_operations.ts";
import { orUndefined } from "../../client/markets/context.ts";
import { readMarkets } from "../../client/terms.ts";
import { MarginContext } from "../../modules/margin/client/context.ts";
import { margin } from "../../modules/margin/client/index.ts";
import { MARGIN_SUBACCOUNT } from "../../modules/margin/client/terms.ts";
import { configurationsOf } from "./configurations.ts";
import { agentOf, hasSettings, KINDS, readSettings, removeSecretFile, SETTINGS_FILE, type Settings, writeSecretFile } from "./settings.ts";
import { STORE_FILE } from "./store.ts";

export interface SetupChoice extends TrustChoice {
  readonly data: string;
  readonly port?: number | undefined;
  readonly quote?: string | undefined;
  readonly spotSubaccount?: number | undefined;
  readonly perpSubaccount?: number | undefined;
  readonly feeFunds?: string | undefined;
  readonly deposit?: string | undefined;
}

const PORT = 3001;
/** By default each agent gets the fees of so many orders. */
const FUNDED_ORDERS = 100_000n;

/** It can be repeated: it keeps the keys, and refills the agents' money for fees. Throws CommandFailure or ClientError. */
export async function setUp(owner: Client, choice: SetupChoice): Promise<Settings> {
  const context = new MarginContext(owner);
  const [{ genesis }, feeAsset] = await Promise.all([owner.chain(), owner.asset()]);
  const { feePerTransaction, feePerOperation } = genesis.parameters;
  const { feeFunds, deposit, data } = choice;
  const funds =
    feeFunds === undefined
      ? FUNDED_ORDERS * BigInt(feePerTransaction + feePerOperation)
      : asInput(() => parseUnits(feeFunds, feeAsset.decimals ?? 0));
  const settings = await settingsOf(context, choice);
  // The keys are on disk before any money goes to them.
  writeSecretFile(data, SETTINGS_FILE, settings);
  for (const [name, json] of Object.entries(configurationsOf(settings))) writeSecretFile(data, `${name}.json`, json);
  await storeCheckpoint(owner, choice);
  const trust = await withStoredCheckpoint({ ...choice, chain: settings.chain });
  for (const kind of KINDS) {
    const [signer, subaccount] = [agentOf(settings, kind), settings.subaccounts[kind]];
    const { units, isOpen: isFunded } = await owner.balance({ account: signer.id });
    if (units < funds || !isFunded) await owner.pay({ to: signer.id, amount: units < funds ? funds - units : 1n, open: !isFunded });
    const isOpen = (await context.subaccount({ owner: settings.owner, number: subaccount })) !== undefined;
    if (!isOpen) await context.send([openSubaccount({ subaccount })], {});
    const agent = new MarginContext(clientOf(trust, signer));
    if ((await agent.tradedFor({ subaccount })).owner !== settings.owner)
      await agent.send([serve({ owner: settings.owner, subaccount })], {});
    await context.send([setAgent({ subaccount, key: signer.id, rights: "trade" })], {});
  }
  if (deposit !== undefined)
    await owner.use(margin).margin.deposit({ amount: deposit, asset: settings.quote, subaccount: settings.subaccounts.perp });
  return settings;
}

/** Ends the agents' rights, returns their money, and deletes all keys, so that the next setup makes new ones. Open orders stay, and the
 *  owner can cancel them. */
export async function revoke(owner: Client, choice: TrustChoice & { readonly data: string }) {
  const { data: directory } = choice;
  const context = new MarginContext(owner);
  const settings = await readOwnSettings(context, directory);
  const receipt = await context.send(
    KINDS.map((kind) => setAgent({ subaccount: settings.subaccounts[kind], key: agentOf(settings, kind).id, rights: "none" })),
    {},
  );
  await Promise.all(KINDS.map((kind) => returnFeeFunds(clientOf(choice, agentOf(settings, kind)), settings.owner)));
  // The settings go last, so that the command can be repeated after a failure.
  for (const name of [...Object.keys(configurationsOf(settings)).map((client) => `${client}.json`), SETTINGS_FILE])
    removeSecretFile(directory, name);
  return receipt;
}

/** A hundredth stays for the fee. A thief may be quicker or block the payment, which must not keep the keys on disk. But after a failure
 *  without a final result the money may still be there, and only these keys can return it. */
async function returnFeeFunds(agent: Client, owner: Settings["owner"]): Promise<void> {
  try {
    const { units } = await agent.balance();
    const fee = units / 100n;
    if (units > 0n) await agent.pay({ to: owner, amount: units - fee, fee, sealed: false });
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    if (error.type !== "executed" && !(await isSpent(agent))) throw keysKept(error);
    process.stderr.write(`The money for fees of the agent ${agent.account} was not returned: ${printable(error.message)}\n`);
  }
}

/** Whether a proof shows less than a hundred fees, so that the hundredth cannot pay for the return. */
async function isSpent(agent: Client): Promise<boolean> {
  const read = await Promise.all([agent.chain(), agent.balance()]).catch(() => undefined);
  if (read === undefined) return false;
  const [{ genesis }, { units }] = read;
  return units < 100n * BigInt(genesis.parameters.feePerTransaction + genesis.parameters.feePerOperation);
}

function keysKept({ message, reason }: ClientError): ClientError {
  const advice =
    "The agents' rights have ended, but their keys are kept. Run the command again, or delete the folder to give up their money.";
  return new ClientError(`${message} ${advice}`, { type: "notSent", reason, advice });
}

async function settingsOf(context: MarginContext, choice: SetupChoice): Promise<Settings> {
  const stored = hasSettings(choice.data) ? await readOwnSettings(context, choice.data) : undefined;
  const { feeAsset, markets } = await context.readCatalog();
  const likely = stored?.quote ?? (markets.find(({ isContract }) => isContract) ?? markets[0])?.quote.asset ?? feeAsset;
  const { asset: quote } = await context.lookUp((catalog) => findTradedAsset(catalog, choice.quote ?? likely));
  const { spotSubaccount: spot = stored?.subaccounts.spot ?? 0, perpSubaccount: perp = stored?.subaccounts.perp ?? MARGIN_SUBACCOUNT } =
    choice;
  if (spot === perp) throw usageFailure("--spot-subaccount and --perp-subaccount must differ, since a margin account has no spot orders");
  const port = choice.port ?? stored?.port ?? PORT;
  if (stored === undefined) {
    const newKey = (): string => toHex(randomBytes(32));
    const { chainId: chain } = await context.client.chain();
    return {
      chain,
      owner: context.account,
      quote,
      port,
      subaccounts: { spot, perp },
      agentSeeds: { spot: newKey(), perp: newKey() },
      botKey: newKey(),
    };
  }
  if (quote !== stored.quote || spot !== stored.subaccounts.spot || perp !== stored.subaccounts.perp)
    throw usageFailure(`${choice.data} was set up with another quote asset or other subaccounts; choose another --data`);
  // A testnet that is started again has the same chain id, and none of the stored orders.
  const isKnown = await readMarkets(context.client, async (rpc) => orUndefined(await rpc.agent(agentOf(stored, "perp").id)));
  if (isKnown === undefined && existsSync(join(choice.data, STORE_FILE)))
    throw usageFailure(`the chain does not know the agents of ${choice.data}; after a new start of a testnet, remove that folder`);
  return { ...stored, port };
}

async function readOwnSettings({ client, account }: MarginContext, directory: string): Promise<Settings> {
  const settings = await readSettings(directory);
  if (settings.chain !== (await client.chain()).chainId)
    throw usageFailure(`${directory} belongs to the chain ${settings.chain}; choose another --data`);
  if (settings.owner !== account)
    throw usageFailure(`${directory} belongs to the account ${settings.owner}; sign with its key, or choose another --data`);
  return settings;
}

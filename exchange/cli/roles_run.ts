/** Runs `sealstone account roles`. Balances are proven, and payees come from the network's directory, the venue file and the genesis alone. */

import { type AccountId, type Balance, openAccount, transfer } from "../../client/index.ts";
import { describeUnits } from "../../client/modules/assets.ts";
import type { Client } from "../../client/modules/client.ts";
import { usageFailure } from "../../command/failure.ts";
import { formatTable, printResult } from "../../command/result.ts";
import { clientOf, printable, sent } from "../../command/sdk/client.ts";
import { warn } from "../../command/sdk/outcome.ts";
import type { SendOptions } from "../../command/sdk/sending.ts";
import { readSigner } from "../../command/sdk/testnet_account.ts";
import { MODULES } from "../../modules/index.ts";
import { formatUnits, InputError, parseUnits } from "../../types/assets/units.ts";
import { meantHint } from "../../types/near.ts";
import { MarketsContext } from "../client/markets/context.ts";
import { asUsage } from "../command/sdk/trading.ts";
import { failing } from "../modules/custody/commands/evm_options.ts";
import { type MakerDetails, makerOf } from "../modules/margin/commands/maker/venue_section.ts";
import { ACCOUNT_NAMES_FILE, readGasPayers } from "../venue_file/account_names.ts";
import { readVenue } from "../venue_file/read.ts";
import { ALL_LISTED } from "../venue_file/review.ts";
import { type RoleHolders, readRoleHolders } from "./role_holders.ts";
import { type EtherChoice, etherRowsOf, type RoleRow } from "./roles_ether.ts";
import { type NetworkFolder, presentIdOf, readFolder } from "./venue_plan/network_folder.ts";

export interface RolesChoice extends SendOptions, EtherChoice {
  readonly topUp?: true;
  readonly to: string;
  readonly only?: string;
  readonly venue?: string;
  readonly capital?: true;
}

interface Payees {
  readonly names: ReadonlyMap<string, AccountId>;
  readonly maker?: MakerDetails | undefined;
}

/** What a role should have of one asset, in smallest units. */
interface Target {
  readonly name: string;
  readonly account: AccountId;
  readonly asset: number;
  readonly units: bigint;
}

interface Role {
  readonly name: string;
  readonly balance: Balance;
  readonly lacking: bigint;
}

/** Throws CommandFailure. */
export const runRoles = failing((directory: string, choice: RolesChoice) => sent(showAndPay(directory, choice)));

async function showAndPay(directory: string, choice: RolesChoice): Promise<void> {
  if (choice.capital === true && choice.venue === undefined) throw usageFailure("--capital needs --venue, which has the amount");
  const folder = await readFolder(directory);
  const client = clientOf(choice, choice.topUp === true ? await readSigner(choice) : undefined);
  const { assets } = await new MarketsContext(client).readCatalog();
  const isIssuer = ({ asset, account }: Pick<Target, "asset" | "account">) =>
    assets.some((each) => each.asset === asset && each.issuer === account);
  const holders = await readRoleHolders(choice);
  const known: Payees = choice.venue === undefined ? folder : await payeesOf(choice.venue, folder, holders);
  const all = await targetsOf(client, known, choice);
  const gasPayers = await readGasPayers(directory);
  const isChosen = chooserOf([...all.map(({ name }) => name), ...gasPayers.keys()], choice);
  const targets = all.filter((target) => isChosen(target.name) && !isIssuer(target));
  // VF35: a key is often replaced because it was stolen. No chain knows its maker.
  const unpaid = targets.filter((target) => target.name !== known.maker?.account && holders.lacksRole(target)).map(({ name }) => name);
  if (unpaid.length > 0)
    warn(
      `These hold no role on the chain, and get nothing: ${printable(unpaid.join(", "))}. Give a successor's id in the file of --venue.`,
    );
  const roles = await Promise.all(
    targets.map(async ({ name, account, asset, units }): Promise<Role> => {
      const balance = await client.balance({ account, asset });
      const lacking = units - balance.units - (balance.cold?.units ?? 0n);
      return { name, balance, lacking: lacking > 0n && account !== client.account && !unpaid.includes(name) ? lacking : 0n };
    }),
  );
  const due = choice.topUp === true ? roles.filter(({ lacking }) => lacking > 0n) : [];
  for (const [asset, payees] of Map.groupBy(due, ({ balance }) => balance.asset)) {
    const own = await client.balance({ asset });
    const total = payees.reduce((sum, { lacking }) => sum + lacking, 0n);
    if (own.units + (own.cold?.units ?? 0n) < total && !isIssuer(own))
      throw usageFailure(`the roles lack ${describeUnits(total, own)}, and you have ${own.text}; nothing was paid`);
  }
  const operations = due.flatMap(({ balance: { account, asset, isOpen }, lacking }) => [
    ...(isOpen ? [] : [openAccount({ account, asset })]),
    transfer({ to: account, asset, amount: lacking }),
  ]);
  const ether = await etherRowsOf(client, { gasPayers, isChosen }, choice);
  print([...roles.map(rowOf), ...ether], due.length === 0 ? undefined : await client.send(operations, { sealed: false }), choice);
}

/** Each account once for each asset, even if it has several names. */
async function targetsOf(client: Client, { names, maker }: Payees, choice: RolesChoice): Promise<readonly Target[]> {
  const [{ genesis }, { asset, decimals = 0 }] = await Promise.all([client.chain(), client.asset()]);
  const units = asUsage(() => parseUnits(choice.to, decimals));
  // Where the set can change, validators pay for their votes and key rotations.
  const voters = genesis.members === undefined ? [] : genesis.validators;
  const validators = voters.map(({ ed25519PublicKey }, index) => [`validator-${index}`, ed25519PublicKey as AccountId] as const);
  const keyOf = (target: Target): string => `${target.account} ${target.asset}`;
  const all = [...names, ...validators].map(([name, account]) => ({ name, account, asset, units }));
  const targets = new Map(all.map((target) => [keyOf(target), target]));
  // A missing subaccount does not show that nothing was paid: a node can hide one, and the maker's key can close it (VF34).
  const capital = choice.capital === true ? await capitalOf(client, { names, maker }) : undefined;
  if (capital !== undefined) targets.set(keyOf(capital), { ...capital, units: capital.units + (targets.get(keyOf(capital))?.units ?? 0n) });
  return [...targets.values()];
}

/** VF34: the directory's accounts with the ids of the venue file, and those of its further accounts that have a role. */
async function payeesOf(file: string, folder: NetworkFolder, { holdsRole }: RoleHolders): Promise<Payees> {
  function accountOf(name: string, given?: AccountId): AccountId {
    const id = presentIdOf(name, given, folder);
    if (id === undefined) throw new InputError(`${ACCOUNT_NAMES_FILE} has no account ${name}; give its id under "accounts"`);
    return id;
  }
  const venue = await readVenue(file, { modules: MODULES, accountOf, listings: ALL_LISTED });
  const maker = makerOf(venue);
  const names = new Map(folder.names);
  for (const { name, id } of venue.accounts) {
    if (names.get(name) === id || !(names.has(name) || name === maker?.account || holdsRole(id))) continue;
    warn(`${name} has the id of ${file}, which ${ACCOUNT_NAMES_FILE} does not have for it: ${id}`);
    names.set(name, id);
  }
  return { names, maker };
}

/** Undefined once the maker has opened its subaccount, so that a top-up never replaces a trading loss. */
async function capitalOf(client: Client, { names, maker }: Payees): Promise<Target | undefined> {
  const account = maker && names.get(maker.account);
  if (maker === undefined || account === undefined) return undefined;
  if ((await new MarketsContext(client).subaccount({ owner: account, number: maker.settings.subaccount })) !== undefined) return undefined;
  const { asset, decimals = 0 } = await client.asset(maker.settings.capital.symbol);
  return { name: maker.account, account, asset, units: asUsage(() => parseUnits(maker.settings.capital.decimal, decimals)) };
}

function chooserOf(names: readonly string[], { only }: RolesChoice): (name: string) => boolean {
  if (only === undefined) return () => true;
  const wordsOf = (name: string): readonly string[] => [name, name.replace(/-\d+$/, "")];
  const known = new Set(names.flatMap(wordsOf));
  const words = only.split(",").map((word) => word.trim());
  for (const word of words) if (!known.has(word)) throw usageFailure(`there is no role ${JSON.stringify(word)}${meantHint(word, known)}`);
  return (name) => wordsOf(name).some((word) => words.includes(word));
}

function rowOf({ name, balance: { account, symbol, units, decimals = 0 }, lacking }: Role): RoleRow {
  return { name, account, asset: symbol, balance: formatUnits(units, decimals), lacking: formatUnits(lacking, decimals) };
}

function print(
  roles: readonly RoleRow[],
  receipt: { readonly hash: string; readonly height: number } | undefined,
  choice: RolesChoice,
): void {
  const heading = choice.topUp === true ? ["Role", "Had", "Paid", "Account"] : ["Role", "Balance", "Lacks", "Account"];
  const rows = roles.map(({ name, asset = "", balance, lacking, account }) => [
    printable(name),
    `${balance} ${asset}`,
    `${lacking} ${asset}`,
    account,
  ]);
  const text = formatTable([heading, ...rows], { right: [1, 2] }) + (receipt === undefined ? "" : `\nPaid in block ${receipt.height}.`);
  printResult({ roles, hash: receipt?.hash ?? null, height: receipt?.height ?? null }, { json: choice.json, text, pipe: "text" });
}

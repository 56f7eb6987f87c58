/** The part of `sealstone account roles` for the roles that pay in ether. */

import type { Client } from "../../client/modules/client.ts";
import { usageFailure } from "../../command/failure.ts";
import { warn } from "../../command/sdk/outcome.ts";
import { formatUnits } from "../../types/assets/units.ts";
import { asUsage } from "../command/sdk/trading.ts";
import { custody } from "../modules/custody/client/index.ts";
import { ETHER_DECIMALS, topUpEther } from "../modules/custody/commands/evm/ether.ts";
import { providerOf, signerOf, unitsOf } from "../modules/custody/commands/evm_options.ts";
import { parseAddress } from "../modules/custody/crypto/address.ts";
import { GAS_PAYERS_FILE } from "../venue_file/account_names.ts";

export interface EtherChoice {
  readonly topUp?: true;
  readonly ether: string;
  readonly evmUrlFile?: string;
  readonly evmKeyFile?: string;
}

/** Amounts are decimals. */
export interface RoleRow {
  readonly name: string;
  readonly account: string;
  readonly asset: string | undefined;
  readonly balance: string;
  readonly lacking: string;
}

interface Payees {
  readonly gasPayers: ReadonlyMap<string, string>;
  readonly isChosen: (name: string) => boolean;
}

/** With `topUp` it also pays them. Throws CommandFailure, ClientError or EvmError. */
export async function etherRowsOf(client: Client, { gasPayers, isChosen }: Payees, choice: EtherChoice): Promise<readonly RoleRow[]> {
  const { evmUrlFile, evmKeyFile, topUp } = choice;
  const chosen = [...gasPayers].filter(([name]) => isChosen(name));
  if (evmUrlFile === undefined) {
    if (chosen.length > 0) warn("Relayers and watchers pay in ether, and are left out without --evm-url-file.");
    return [];
  }
  if (gasPayers.size === 0)
    throw usageFailure(`list the relayers and watchers in the directory's ${GAS_PAYERS_FILE}, as {"relayer-1": "0x…"}`);
  if (topUp === true && evmKeyFile === undefined)
    throw usageFailure("who pays the ether? Give --evm-key-file, or leave --evm-url-file out");
  const roles = await topUpEther(await providerOf(choice), {
    addresses: new Map(chosen.map(([name, text]) => [name, asUsage(() => parseAddress(text, `an address in ${GAS_PAYERS_FILE}`))])),
    wei: unitsOf(choice.ether, ETHER_DECIMALS),
    evmChainId: (await client.use(custody).custody.terms()).evmChainId,
    payer: topUp === true && evmKeyFile !== undefined ? await signerOf({ evmKeyFile }) : undefined,
  });
  const shown = (wei: bigint): string => formatUnits(wei, ETHER_DECIMALS);
  return roles.map(({ name, address, balance, lacking }) => ({
    name,
    account: address,
    asset: "ETH",
    balance: shown(balance),
    lacking: shown(lacking),
  }));
}

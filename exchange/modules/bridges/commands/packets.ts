/** `sealstone pay --bridge`, `pledge`, `release` and `bridge call`. */

import type { Command } from "commander";
import { type ModuleOperation, type Operation, transfer } from "../../../../client/index.ts";
import { parseAmount } from "../../../../client/modules/amounts.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import { amountFieldsOf } from "../../../../command/sdk/amount_fields.ts";
import { printable } from "../../../../command/sdk/client.ts";
import type { Ending } from "../../../../command/sdk/commands.ts";
import { resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { declarationFromJson } from "../../../../types/modules/declaration_json.ts";
import { modulesRoute } from "../../../../types/rpc/module_routes.ts";
import { bridgeOf, explained, type PacketChoice, reportPacket, timesOf, withKey } from "./options.ts";
import { withPacketOptions } from "./peer_options.ts";

interface CallChoice extends Omit<PacketChoice, "bridge"> {
  readonly carry?: string;
  readonly pay?: string;
  readonly to?: string;
}

/** `amount` is a decimal, or smallest units. Returns the exit code. */
export async function payOverBridge(
  payment: { readonly to: string; readonly amount: string | bigint; readonly asset: string | undefined },
  options: PacketChoice & { readonly open?: true; readonly sealed?: true },
): Promise<number> {
  const times = timesOf(options);
  const { client, bridge } = await bridgeOf(options, { signsThere: options.open === true });
  const { asset, symbol } = await explained(client.asset(payment.asset));
  const given = typeof payment.amount === "string" ? `${payment.amount} ${symbol}` : { asset, units: payment.amount };
  const amount = await explained(parseAmount(client, given, "amount"));
  const fields = { to: payment.to, ...(await amountFieldsOf(client, amount.units, payment.asset)) };
  const sending = bridge.send({ amount, to: payment.to, open: options.open, sealed: options.sealed === true, ...times });
  return reportPacket(sending, `Paid ${amount.text} to ${payment.to} over ${options.bridge}`, options, fields);
}

export function addPledges(parent: Command, ending: Ending): void {
  for (const [name, done, about] of [
    ["pledge", "Pledged", "lock an asset at its home, and post it as your collateral on another chain"],
    ["release", "Released", "take pledged collateral back to its home chain, as far as margin allows"],
  ] as const)
    withKey(withPacketOptions(parent.command(name)))
      .description(about)
      .argument("<amount>", "a multiple of the lot of the voucher's spot market")
      .argument("<asset>", "as the chain of --node calls it; that may be either end")
      .requiredOption("--bridge <name>", "the bridge")
      .option("--subaccount <number>", "your margin account on the trading chain (default: the one for collateral)")
      .action(async (decimal: string, asset: string, options: PacketChoice & { readonly subaccount?: string }) => {
        const subaccount =
          options.subaccount === undefined
            ? undefined
            : integerOf(options.subaccount, { name: "--subaccount", min: 0, max: 65_535, fallback: 1 });
        const request = { amount: `${decimal} ${asset}`, subaccount, ...timesOf(options) };
        const { bridge } = await bridgeOf(options, { signsThere: true });
        ending.exitCode = await reportPacket(bridge[name](request), `${done} ${request.amount} over ${options.bridge}`, options, {
          amount: request.amount,
        });
      });
}

export function addCall(parent: Command, ending: Ending): void {
  withKey(withPacketOptions(parent.command("call")))
    .description("run operations on the other chain as your remote account, all or none")
    .argument("<name>", "the bridge")
    .argument("[operations...]", "pairs of MODULE.OPERATION and its arguments in JSON")
    .option("--carry <amount>", 'tokens that the remote account gets first, such as "5 USD"')
    .option("--pay <amount>", "as the last operation, pay this much of an asset of the other chain")
    .option("--to <account>", "the payee of --pay")
    .action(async (name: string, words: readonly string[], options: CallChoice) => {
      const { pay, to, node } = options;
      if ((pay === undefined) !== (to === undefined)) throw usageFailure("give --pay and --to together");
      const choice = { ...options, bridge: name };
      const { bridge, peer } = await bridgeOf(choice, { signsThere: true });
      const operations: (ModuleOperation | Operation)[] = await operationsOf(peer, words);
      if (pay !== undefined && to !== undefined) {
        const { asset, units } = await explained(parseAmount(peer, pay, "--pay"));
        operations.push(transfer({ to: await resolveAccount(to, { name: "--to", node }), asset, amount: units }));
      }
      const sending = bridge.call({ operations, amount: options.carry, ...timesOf(choice) });
      ending.exitCode = await reportPacket(sending, `Ran the call as ${bridge.remoteAccount()}`, options);
    });
}

async function operationsOf(peer: Client, words: readonly string[]): Promise<ModuleOperation[]> {
  const { modules } = await explained(peer.read((_, call) => call(modulesRoute, {})));
  return words.flatMap((word, index) => {
    if (index % 2 === 1) return [];
    const [module, name = ""] = word.split(".");
    const read = declarationFromJson(modules.find((each) => each.name === module)?.declaration);
    const layout = "api" in read && Object.hasOwn(read.api.operations, name) ? read.api.operations[name] : undefined;
    if (!("api" in read) || layout === undefined)
      throw usageFailure(`the other chain has no operation ${JSON.stringify(word)}; see: sealstone module list`);
    const json = jsonOf(words[index + 1] ?? "{}", word);
    const error = layout.schema.explain(json);
    if (error !== undefined) throw usageFailure(printable(`${word}: ${error}`));
    return [{ api: read.api, name, input: layout.schema.read(json) }];
  });
}

function jsonOf(text: string, operation: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw usageFailure(`the arguments of ${operation} must be JSON, such as '{"offer":7}'`);
  }
}

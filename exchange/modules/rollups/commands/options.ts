/** What the commands of rollups share: the rollup's number, a method's arguments, and the connection to a sequencer (OR28). */

import { type Command, Option } from "commander";
import { ClientError } from "../../../../client/modules/errors.ts";
import { CommandFailure, usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import type { JsonChoice } from "../../../../command/result.ts";
import { clientOf, printable, sent, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { readSigner, resolveAccount, type SignerChoice } from "../../../../command/sdk/testnet_account.ts";
import { tryFromHex } from "../../../../types/bytes.ts";
import { withSigner } from "../../../command/sdk/trading.ts";
import { parseMethods } from "../../programs/wire/arguments.ts";
import { type Rollup, type RollupArguments, rollup } from "../client/index.ts";
import { CALL_FUEL_MAX, CALL_FUEL_MIN } from "../wire/terms.ts";
import { loadRollup, methodsOf } from "./code.ts";

export type Choice = TrustChoice & JsonChoice & SignerChoice;

export interface CallChoice extends Choice {
  readonly sequencer?: string | undefined;
  readonly hex?: string | undefined;
  readonly fuel?: string | undefined;
}

export const withKey = (command: Command): Command => withTrustOptions(withSigner(command));
export const withRollup = (command: Command): Command => command.argument("<rollup>", "its number");

export const withSequencer = (command: Command): Command =>
  command.addOption(new Option("--sequencer <url>", "the address of the rollup's sequencer").env("SEALSTONE_SEQUENCER"));

export const withArguments = (command: Command): Command =>
  command
    .argument("[arguments...]", 'as the program describes them, such as shares=5 or price="12.5 USD"')
    .option("--hex <digits>", "the bytes of the input, in place of arguments");

export const rollupOf = (text: string): number => integerOf(text, { name: "the rollup", min: 1, max: 2 ** 32 - 1, fallback: 0 });

export const fuelOf = ({ fuel }: Pick<CallChoice, "fuel">): number | undefined =>
  fuel === undefined ? undefined : integerOf(fuel, { name: "--fuel", min: CALL_FUEL_MIN, max: CALL_FUEL_MAX, fallback: 0 });

/** On a testnet, an argument of the type `account` may be an index. */
export async function argumentsOf(
  { methods, method, words }: { readonly methods: string; readonly method: string; readonly words: readonly string[] },
  { hex, node }: Pick<CallChoice, "hex" | "node">,
): Promise<RollupArguments> {
  if (hex !== undefined) {
    const bytes = words.length === 0 ? tryFromHex(hex.trim().toLowerCase().replace(/^0x/, "")) : undefined;
    if (bytes === undefined) throw usageFailure("--hex takes an even number of hex digits, and goes without arguments");
    return bytes;
  }
  const fields = parseMethods(methods).get(method)?.input ?? [];
  const given = new Map<string, string>();
  for (const word of words) {
    const [, name, value = ""] = /^(\w+)=(.*)$/s.exec(word) ?? [];
    if (name === undefined || given.has(name)) throw usageFailure(`give each argument once, as NAME=VALUE, unlike ${JSON.stringify(word)}`);
    const isAccount = fields.some((field) => field.name === name && field.type === "account");
    given.set(name, isAccount ? await resolveAccount(value, { name, node }) : value);
  }
  return Object.fromEntries(given);
}

/** The methods come from the rollup's proven code, and not from its sequencer. */
export async function connect(text: string, choice: CallChoice, needs: { readonly signs: boolean; readonly sequencer: boolean }) {
  const [number, { sequencer }] = [rollupOf(text), choice];
  if (needs.sequencer && sequencer === undefined)
    throw usageFailure("name the rollup's sequencer with --sequencer URL, or SEALSTONE_SEQUENCER");
  const client = clientOf(choice, needs.signs ? await readSigner(choice) : undefined).use(rollup);
  const methods = methodsOf((await explained(loadRollup(client, number))).program);
  const connection: Rollup = client.rollup.connect(number, { sequencer, methods });
  return { connection, methods };
}

const EXITS = { callFailed: "usage", nonceUsed: "usage", nonceAhead: "usage", sequencerUnavailable: "environment" } as const;

/** As `sent`, with the exit codes of a sequencer's failures. */
export function explained<T>(call: Promise<T>): Promise<T> {
  return sent(
    call.catch((error: unknown) => {
      if (!(error instanceof ClientError)) throw error;
      if (Object.hasOwn(EXITS, error.reason)) throw new CommandFailure(EXITS[error.reason as keyof typeof EXITS], printable(error.message));
      throw error.type === "unfinished" && error.transaction === undefined
        ? new CommandFailure("liveness", printable(error.message))
        : error;
    }),
  );
}

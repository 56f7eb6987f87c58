/** `sealstone rollup create`, `show`, `deposit`, `call`, `view` and `collect`. */

import type { Command } from "commander";
import { parseId } from "../../../../client/keys.ts";
import { durationOf, formatDuration } from "../../../../command/duration.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import { formatTable, printResult } from "../../../../command/result.ts";
import { clientOf, orFail, printable, withTrustOptions } from "../../../../command/sdk/client.ts";
import { readSigner, resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { toHex } from "../../../../types/bytes.ts";
import { readCode } from "../../programs/commands/code_file.ts";
import { INBOX_FUEL, notFound } from "../client/connection.ts";
import { type RollupDetails, type RollupOutput, rollup } from "../client/index.ts";
import { inputOf } from "../client/input.ts";
import { FUEL_PER_SECOND_MIN, ROLLUP_DEFAULTS } from "../wire/terms.ts";
import { codeOf, methodsOf, prepared, runFirst } from "./code.ts";
import {
  argumentsOf,
  type CallChoice,
  type Choice,
  connect,
  explained,
  fuelOf,
  rollupOf,
  withArguments,
  withKey,
  withRollup,
  withSequencer,
} from "./options.ts";

type Words = readonly string[];
interface CreateChoice extends Omit<CallChoice, "sequencer"> {
  readonly sequencerAccount?: string;
  readonly open?: boolean;
  readonly bond?: string;
  readonly period?: string;
  readonly forceAfter?: string;
  readonly fuelRate?: string;
}

const U32_MAX = 2 ** 32 - 1;

export function addUserCommands(group: Command): void {
  const inboxFuel = ["--fuel <fuel>", `the most that it may use, paid in advance (default: ${INBOX_FUEL})`] as const;
  withKey(withArguments(group.command("create").argument("<code>", "a file of WebAssembly, or the hash of code that the chain has")))
    .description("create a rollup that runs this program; the arguments are those of its init")
    .option("--sequencer-account <account>", "who may post calls (default: you)")
    .option("--open", "accept a sequencer that has no open account yet")
    .option("--bond <amount>", "what a claim locks, in the fee asset (default: the chain's minimum)")
    .option("--period <time>", "how long a claim can be disputed (default: 1h)")
    .option("--force-after <time>", "from then on anybody may post an entry that waits in the inbox (default: 10m)")
    .option("--fuel-rate <fuel>", `in each second; verifiers must keep up with it (default: ${ROLLUP_DEFAULTS.fuelPerSecond})`)
    .option(...inboxFuel)
    .action(create);
  withTrustOptions(group.command("show").argument("[rollup]", "its number"))
    .description("show a rollup with its escrow and claims, or list all; with --chain the terms of one rollup are proven")
    .action((text: string | undefined, choice: Choice) => orFail(text === undefined ? list(choice) : show(rollupOf(text), choice)));
  withKey(withArguments(withRollup(group.command("deposit")).argument("<amount>", "such as 10 USD; without a symbol, of the fee asset")))
    .description("pay into a rollup through its inbox; if the program refuses, `rollup exit` gets it back")
    .option("--method <name>", "the method that gets the payment", "deposit")
    .option(...inboxFuel)
    .action(deposit);
  withSequencer(withKey(withArguments(withRollup(group.command("call")).argument("<method>", "of the rollup's program"))))
    .description("have the sequencer run a call, and check its signed receipt")
    .option("--fuel <fuel>", `the most that it may use (default: 200000, with --inbox ${INBOX_FUEL})`)
    .option("--nonce <nonce>", "repeat a call that got no receipt; of all calls with one nonce at most one runs")
    .option("--inbox", "queue it on the chain instead, where the sequencer cannot leave it out")
    .action(call);
  withSequencer(withTrustOptions(withArguments(withRollup(group.command("view")).argument("<method>", "of the rollup's program"))))
    .description("run a method without effects on the sequencer's newest state")
    .action(view);
  withSequencer(withKey(withRollup(group.command("collect"))))
    .description("have the chain pay your withdrawals that are final, with proofs from the sequencer")
    .action(collect);
}

async function create(source: string, words: Words, choice: CreateChoice): Promise<void> {
  const msOf = (text: string | undefined, name: string) =>
    text === undefined ? undefined : durationOf(text, { name, plainUnit: "s", minMs: 1, maxMs: 30 * 86_400_000 });
  const [periodMs, forceMs] = [msOf(choice.period, "--period"), msOf(choice.forceAfter, "--force-after")];
  const rate = { name: "--fuel-rate", min: FUEL_PER_SECOND_MIN, max: U32_MAX, fallback: ROLLUP_DEFAULTS.fuelPerSecond };
  const [fuelPerSecond, fuel] = [integerOf(choice.fuelRate, rate), fuelOf(choice) ?? INBOX_FUEL];
  const hash = parseId(source);
  const file = hash === undefined ? readCode(source) : undefined;
  const client = clientOf(choice, await readSigner(choice)).use(rollup);
  const bytes = file?.bytes ?? (await orFail(codeOf(client, hash as string)));
  const [code, { sequencerAccount: given, node, bond }] = [prepared(bytes), choice];
  const methods = methodsOf(code);
  const args = await orFail(inputOf(client, methods, "init", await argumentsOf({ methods, method: "init", words }, choice)));
  // The chain does not run init, so it would create a rollup that has never been set up.
  const tried = code.methods.includes("init") ? runFirst(code, { method: "init", input: args, fuel }) : undefined;
  if (tried?.outcome === "failed") throw usageFailure(printable(`the program's init fails in a rollup: ${tried.message}`));
  const sequencer = given === undefined ? undefined : await resolveAccount(given, { name: "--sequencer-account", node });
  const terms = { code: hash ?? bytes, sequencer, bond, periodMs, forceMs, fuelPerSecond, fuel, args, open: choice.open };
  const { rollup: number, height } = await explained(client.rollup.create(terms));
  const text = `Block ${height}: created rollup ${number}. Next: sealstone rollup sequence ${number}${file?.note ?? ""}`;
  printResult({ rollup: number, height }, { json: choice.json, text, pipe: "text" });
}

async function list(choice: Choice): Promise<void> {
  const found = await clientOf(choice).use(rollup).rollup.list();
  const rows = found.map((each) => [each.rollup, each.steps, each.finalSteps, each.waiting, each.bond, each.sequencer].map(String));
  const table = formatTable([["rollup", "steps", "final", "inbox", "bond", "sequencer"], ...rows], { right: [0, 1, 2, 3, 4] });
  printResult({ rollups: found }, { json: choice.json, text: found.length === 0 ? "This chain has no rollup." : table, pipe: "text" });
}

async function show(number: number, choice: Choice): Promise<void> {
  const shown: RollupDetails | undefined = await clientOf(choice).use(rollup).rollup.show(number);
  if (shown === undefined) throw notFound(number);
  const claims = shown.claims.map(({ claim, claimant, steps, leftMs, disputes }) => [
    `claim ${claim}`,
    `${steps} steps by ${claimant.slice(0, 8)}, ${formatDuration(1_000 * Math.ceil(leftMs / 1_000))} left, ${disputes} disputes`,
  ]);
  const rows = [
    ["code", shown.code],
    ["sequencer", shown.sequencer],
    ["terms", `bond ${shown.bond}, period ${formatDuration(shown.periodMs)}, forced after ${formatDuration(shown.forceMs)}`],
    ["fuel rate", `${shown.fuelPerSecond} a second, which a verifier must keep up with`],
    ["posted", `${shown.steps} steps in ${shown.batches} batches`],
    ["final", `${shown.finalSteps} steps, root ${shown.finalRoot}`],
    ["inbox", `${shown.waiting} waiting, ${shown.overdue} overdue`],
    ["escrow", shown.escrow.join(", ") || "nothing"],
    ["refuted", `${shown.refuted} claims`],
  ];
  printResult(shown, { json: choice.json, text: formatTable([...rows, ...claims]), pipe: "text" });
}

async function deposit(text: string, decimal: string, rest: Words, choice: CallChoice & { readonly method: string }): Promise<void> {
  const hasSymbol = rest[0] !== undefined && !rest[0].includes("=");
  const [amount, words, { method }] = [hasSymbol ? `${decimal} ${rest[0]}` : decimal, rest.slice(Number(hasSymbol)), choice];
  const { connection, methods } = await connect(text, choice, { signs: true, sequencer: false });
  const args = await argumentsOf({ methods, method, words }, choice);
  const { hash, height } = await explained(connection.deposit(amount, { method, args, fuel: fuelOf(choice) }));
  printResult({ hash, height, amount }, { json: choice.json, text: `Block ${height}: queued ${method} with ${amount}`, pipe: "text" });
}

async function call(text: string, method: string, words: Words, choice: CallChoice & { readonly inbox?: true; readonly nonce?: string }) {
  const [isQueued, fuel, { json }] = [choice.inbox === true, fuelOf(choice), choice];
  if (isQueued && choice.nonce !== undefined) throw usageFailure("--nonce goes without --inbox: a call in the inbox has none");
  const nonce = choice.nonce === undefined ? undefined : integerOf(choice.nonce, { name: "--nonce", min: 0, max: 2 ** 48, fallback: 0 });
  const { connection, methods } = await connect(text, choice, { signs: true, sequencer: !isQueued });
  const args = await argumentsOf({ methods, method, words }, choice);
  if (isQueued) {
    const { hash, height } = await explained(connection.send(method, args, { fuel }));
    return printResult({ hash, height }, { json, text: `Block ${height}: queued ${method}`, pipe: "text" });
  }
  const receipt = await explained(connection.call(method, args, { fuel, nonce }));
  const shown = { ...receipt, ...jsonOf(receipt), call: toHex(receipt.call), signature: toHex(receipt.signature) };
  printResult(shown, { json, text: `Batch ${receipt.batch}, call ${receipt.index}: ${textOf(receipt)}`, pipe: "text" });
}

async function view(text: string, method: string, words: Words, choice: CallChoice): Promise<void> {
  const { connection, methods } = await connect(text, choice, { signs: false, sequencer: true });
  const output = await explained(connection.view(method, await argumentsOf({ methods, method, words }, choice)));
  printResult(jsonOf(output), { json: choice.json, text: textOf(output), pipe: "text" });
}

const jsonOf = ({ output, result }: RollupOutput) => ({ output: toHex(output), result: result ?? null });

function textOf({ output, result }: RollupOutput): string {
  if (output.length === 0) return "ok";
  return result === undefined
    ? `0x${toHex(output)}`
    : Object.entries(result)
        .map(([name, value]) => `${name} ${value}`)
        .join(", ");
}

async function collect(text: string, choice: CallChoice): Promise<void> {
  const { connection } = await connect(text, choice, { signs: true, sequencer: true });
  const { paid, pending, failed } = await explained(connection.collect());
  const lines = [
    ...paid.map(({ amount }) => `Paid ${amount}`),
    ...pending.map(({ amount }) => `Not final yet: ${amount}`),
    ...failed.map(({ amount, reason, advice }) => `Not paid: ${amount} (${reason}). ${advice}`),
  ];
  printResult({ paid, pending, failed }, { json: choice.json, text: lines.join("\n") || "The rollup owes you nothing.", pipe: "text" });
}

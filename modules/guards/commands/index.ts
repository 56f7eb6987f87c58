/** The commands of the guards: `sealstone guard`. */

import type { Command } from "commander";
import { type GuardReceipt, type GuardsClient, guards, type Receipt } from "../../../client/index.ts";
import { clientOf, orFail, sent, type TrustChoice } from "../../../node/cli/client.ts";
import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { nodeOption } from "../../../node/cli/node_option.ts";
import { readSigner, resolveAccount, type SignerChoice } from "../../../node/cli/testnet_account.ts";
import { print, withSigner } from "../../../node/cli/trading.ts";
import { HELP_GROUPS } from "../../../node/command/help_groups.ts";
import { integerOf } from "../../../node/command/options.ts";
import type { JsonChoice } from "../../../node/command/result.ts";
import { requireRange } from "../../../node/config/plan_values.ts";
import { DEFAULT_GUARD_PARAMETERS, MEASURE_SECONDS_MAX } from "../wire/limits.ts";
import { addSurveil, SURVEIL_EXAMPLES } from "./surveil.ts";
import { describeOverview, describeProtection, describeStatus, timeText } from "./text.ts";

interface Options extends SignerChoice, TrustChoice, JsonChoice {
  readonly subaccount?: string;
}

const ACCOUNT = "64 hex digits, or on a testnet an index";
const OWNER = ["[owner]", `${ACCOUNT}; default: yours`] as const;
const SUBACCOUNT = ["--subaccount <number>", "default: 0 (spot) and 1 (margin), where they are open"] as const;
const FAST = { prove: false } as const;

export const commands: ModuleCommands = {
  add(program) {
    const guard = program.command("guard").description("limit what a runaway bot or a stolen key can lose").helpGroup(HELP_GROUPS.trading);
    for (const add of [addReading, addLimits, addProtection, addSecondKey]) add(guard);
    addSigned(guard, "resume", "end a pause at once, as the owner or its second key")
      .argument(...OWNER)
      .option("--subaccount <number>", "default: all that are paused")
      .action(async (owner: string | undefined, options: Options) => {
        reportOn(options, await sent((await signerOf(options)).resume({ ...(await guardedOf(owner, options)), ...FAST })), "resumed");
      });
    addSurveil(guard);
  },
  planDefaults: () => DEFAULT_GUARD_PARAMETERS,
  planForm: {
    check(values: typeof DEFAULT_GUARD_PARAMETERS) {
      for (const name of ["pauseSeconds", "changeSeconds", "sealedSeconds"] as const)
        requireRange(values[name], { name, min: name === "sealedSeconds" ? 0 : 1, max: MEASURE_SECONDS_MAX });
      requireRange(values.lossUnitsMin, { name: "lossUnitsMin", min: 1, max: 2 ** 32 - 1 });
    },
  },
  earlierNames: { resume: "guard resume", surveil: "guard surveil" },
  examples: {
    guard: ["guard --from 1", "guard set --loss 500 --from 1", "guard pause --from 1", "guard list"],
    "guard status": ["guard status --from 1", "guard status ACCOUNT --subaccount 2 --json"],
    "guard list": ["guard list"],
    "guard set": ["guard set --loss 500 --order 20000 --from 1", "guard set --monitor ACCOUNT --subaccount 1 --from 1"],
    "guard pause": ["guard pause --from 1", "guard pause ACCOUNT --reason stolen --seed-file second.seed"],
    "guard protect": ["guard protect 5000 USD 2 ETH --second-key 2 --safe-account 3 --from 1"],
    "guard unprotect": ["guard unprotect --from 1"],
    "guard strike": ["guard strike ACCOUNT --seed-file second.seed"],
    "guard lift": ["guard lift ACCOUNT 20000 USD --seed-file second.seed"],
    "guard rescue": ["guard rescue ACCOUNT 20000 USD --subaccount 1 --seed-file second.seed"],
    "guard surveil": SURVEIL_EXAMPLES,
    "guard resume": ["guard resume --from 1", "guard resume ACCOUNT --seed-file second.seed"],
  },
};

function addReading(guard: Command): void {
  withSigner(guard.command("status", { isDefault: true }).description("show the pauses, limits and second key of an account (the default)"))
    .addOption(nodeOption())
    .argument(...OWNER)
    .option(...SUBACCOUNT)
    .action(async (owner: string | undefined, options: Options) => {
      const client = owner === undefined ? await signerOf(options) : clientOf(options).use(guards).guards;
      const id = await guardedOf(owner, options);
      const [subaccounts, protection] = [await orFail(client.status(id)), await orFail(client.protection(id))];
      const text = subaccounts.map(describeStatus).join("\n") || "no such subaccount is open";
      print(options, { subaccounts, protection }, `${text}\n${describeProtection(protection)}`);
    });
  guard
    .command("list")
    .description("list the paused subaccounts")
    .addOption(nodeOption())
    .action(async (options: Options) => {
      const overview = await orFail(clientOf(options).use(guards).guards.overview());
      print(options, overview, describeOverview(overview));
    });
}

function addLimits(guard: Command): void {
  addSigned(guard, "set", "set the limits of a subaccount, as the owner or its second key")
    .argument(...OWNER)
    .option("--loss <amount>", 'what it may lose in about ten minutes, such as 500 or "500 USD"; 0: a tenth of its worth')
    .option("--order <amount>", "the greatest value of one order; 0: no limit")
    .option("--monitor <account>", "an account that may pause it and do nothing else, or none")
    .option(...SUBACCOUNT)
    .action(async (owner: string | undefined, options: Options & Readonly<Partial<Record<"loss" | "order" | "monitor", string>>>) => {
      const { loss, order, monitor: named, node } = options;
      const monitor = named === "none" ? null : named && (await resolveAccount(named, { name: "--monitor", node }));
      const limits = { ...(await guardedOf(owner, options)), loss, order, monitor, ...FAST };
      reportOn(options, await sent((await signerOf(options)).setLimits(limits)), "set the limits of");
    });
  addSigned(guard, "pause", "end a subaccount's orders and refuse new ones, as the owner, its second key or its monitor")
    .argument(...OWNER)
    .option("--reason <text>", "a public note of up to 64 bytes")
    .option(...SUBACCOUNT)
    .action(async (owner: string | undefined, options: Options & { readonly reason?: string }) => {
      const request = { ...(await guardedOf(owner, options)), reason: options.reason, ...FAST };
      reportOn(options, await sent((await signerOf(options)).pause(request)), "paused");
    });
}

function addProtection(guard: Command): void {
  /** The first terms hold at once, and later ones wait. */
  async function reportTerms(options: Options, client: GuardsClient, receipt: Receipt): Promise<void> {
    const { change } = await orFail(client.protection());
    const text = change === undefined ? "withdrawals are limited" : `the change takes effect at ${timeText(change.atMs)}`;
    report(options, receipt, text, { atMs: change?.atMs });
  }
  addSigned(guard, "protect", "limit your daily withdrawals, and name a second key and a safe account")
    .argument("<limits...>", "amounts with their symbols, such as 5000 USD 2 ETH; no other asset can be withdrawn")
    .requiredOption("--second-key <account>", `the account that can lift a limit and resume; ${ACCOUNT}`)
    .requiredOption("--safe-account <account>", "the account to which the second key can withdraw")
    .action(async (words: readonly string[], options: Options & { readonly secondKey: string; readonly safeAccount: string }) => {
      const { node } = options;
      const secondKey = await resolveAccount(options.secondKey, { name: "--second-key", node });
      const safeAccount = await resolveAccount(options.safeAccount, { name: "--safe-account", node });
      const daily = words.join(" ").split(/\s+(?=[\d.])/);
      const client = await signerOf(options);
      await reportTerms(options, client, await sent(client.protect({ secondKey, safeAccount, daily, ...FAST })));
    });
  addSigned(guard, "unprotect", "end your daily limits and your second key, after 48 hours").action(async (options: Options) => {
    const client = await signerOf(options);
    await reportTerms(options, client, await sent(client.unprotect(FAST)));
  });
}

function addSecondKey(guard: Command): void {
  addSigned(guard, "strike", "strike out a change of an owner's terms, as its second key or the owner")
    .argument(...OWNER)
    .action(async (given: string | undefined, options: Options) => {
      const { owner } = await guardedOf(given, options);
      report(options, await sent((await signerOf(options)).strike({ owner, ...FAST })), "struck the change out");
    });
  const withMoney = (command: Command): Command =>
    command.argument("<owner>", ACCOUNT).argument("<amount>", "a decimal in whole units").argument("<asset>", "a symbol such as USD");
  withMoney(addSigned(guard, "lift", "set what an owner can still withdraw today, as its second key")).action(
    async (given: string, count: string, symbol: string, options: Options) => {
      const [{ owner = "" }, amount] = [await guardedOf(given, options), `${count} ${symbol}`];
      report(options, await sent((await signerOf(options)).lift({ owner, amount, ...FAST })), `the owner can withdraw ${amount}`, {
        amount,
      });
    },
  );
  withMoney(addSigned(guard, "rescue", "withdraw to an owner's safe account, as its second key"))
    .option("--subaccount <number>", "default: 0 (spot); margin is in 1")
    .action(async (given: string, count: string, symbol: string, options: Options) => {
      const [{ owner = "", subaccount }, amount] = [await guardedOf(given, options), `${count} ${symbol}`];
      const receipt = await sent((await signerOf(options)).rescue({ owner, subaccount, amount, ...FAST }));
      report(options, receipt, `withdrew ${amount} to the safe account`, { amount });
    });
}

const addSigned = (parent: Command, name: string, about: string): Command =>
  withSigner(parent.command(name).description(about)).addOption(nodeOption());

const signerOf = async (options: Options): Promise<GuardsClient> => clientOf(options, await readSigner(options)).use(guards).guards;

async function guardedOf(owner: string | undefined, { subaccount, node }: Options) {
  return {
    owner: owner === undefined ? undefined : await resolveAccount(owner, { name: "the owner", node }),
    subaccount: subaccount === undefined ? undefined : integerOf(subaccount, { name: "--subaccount", min: 0, max: 65_535, fallback: 0 }),
  };
}

function report(options: Options, { hash, height }: Receipt, text: string, fields: object = {}): void {
  print(options, { ...fields, hash, height }, `Block ${height}: ${text}`);
}

function reportOn(options: Options, receipt: GuardReceipt, verb: string): void {
  const { subaccounts } = receipt;
  report(options, receipt, `${verb} subaccount${subaccounts.length === 1 ? "" : "s"} ${subaccounts.join(" and ")}`, { subaccounts });
}

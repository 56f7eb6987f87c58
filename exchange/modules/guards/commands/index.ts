/** The commands of the guards: `sealstone guard`. */

import { type GuardReceipt, type GuardsClient, guards, type Receipt } from "../../../../client/index.ts";
import { integer, required } from "../../../../command/sdk/command_input.ts";
import { commandsOf } from "../../../../command/sdk/command_table.ts";
import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { requireRange } from "../../../../node/config/plan_values.ts";
import { DEFAULT_GUARD_PARAMETERS, MEASURE_SECONDS_MAX } from "../wire/limits.ts";
import { surveil } from "./surveil.ts";
import { describeOverview, describeProtection, describeStatus, timeText } from "./text.ts";

const { read, send } = commandsOf((client) => client.use(guards).guards);

const subaccountField = (about: string) => ({ "--subaccount <number>": { about, parse: integer(0, 65_535) } });

const ACCOUNT = "64 hex digits, or on a testnet an index";
const OWNER = { "[owner]": { about: `${ACCOUNT}; default: yours`, parse: resolveAccount, orSigner: true } } as const;
const SUBACCOUNT = subaccountField("default: 0 (spot), 1 (margin) and those of products, where they are open");
const FUNDS = {
  "<owner>": { about: ACCOUNT, parse: resolveAccount },
  "<amount>": "a decimal in whole units",
  "<asset>": "a symbol such as USD",
} as const;

const OPEN = { "--open": "accept an id that has no open account yet" } as const;

const NAMED_MAX = 32;

const onSubaccounts =
  (verb: string) =>
  ({ subaccounts }: GuardReceipt): string =>
    subaccounts.length > NAMED_MAX
      ? `${verb} ${subaccounts.length} subaccounts`
      : `${verb} subaccount${subaccounts.length === 1 ? "" : "s"} ${subaccounts.join(" and ")}`;

/** The first terms hold at once, and later ones wait until `atMs`. */
const withChange = async (client: GuardsClient, receipt: Receipt) => ({ receipt, atMs: (await client.protection()).change?.atMs });
const describeChange = ({ atMs }: Awaited<ReturnType<typeof withChange>>): string =>
  atMs === undefined ? "withdrawals are limited" : `the change takes effect at ${timeText(atMs)}`;

export const commands: ModuleCommands = {
  planDefaults: () => DEFAULT_GUARD_PARAMETERS,
  planForm: {
    check(values: typeof DEFAULT_GUARD_PARAMETERS) {
      for (const name of ["pauseSeconds", "changeSeconds", "sealedSeconds"] as const)
        requireRange(values[name], { name, min: name === "sealedSeconds" ? 0 : 1, max: MEASURE_SECONDS_MAX });
      requireRange(values.lossUnitsMin, { name: "lossUnitsMin", min: 1, max: 2 ** 32 - 1 });
    },
  },
  table: {
    guard: {
      about: "limit what a runaway bot or a stolen key can lose",
      examples: ["guard --from 1", "guard set --loss 500 --from 1", "guard pause --from 1", "guard list"],
    },
    "guard status": read({
      about: "show the pauses, limits and second key of an account (the default)",
      isDefault: true,
      input: { ...OWNER, ...SUBACCOUNT },
      examples: ["guard status --from 1", "guard status ACCOUNT --subaccount 2 --json"],
      run: async (client, { owner, subaccount }) => ({
        subaccounts: await client.status({ owner, subaccount }),
        protection: await client.protection({ owner }),
      }),
      text: ({ subaccounts, protection }) =>
        `${subaccounts.map(describeStatus).join("\n") || "no such subaccount is open"}\n${describeProtection(protection)}`,
    }),
    "guard list": read({
      about: "list the paused subaccounts",
      examples: ["guard list"],
      run: (client) => client.overview(),
      text: describeOverview,
    }),
    "guard set": send({
      about: "set the limits of a subaccount, as the owner or its second key",
      input: {
        ...OWNER,
        "--loss <amount>": 'what it may lose in about ten minutes, such as 500 or "500 USD"; 0: a tenth of its worth',
        "--order <amount>": "the greatest value of one order; 0: no limit",
        "--monitor <account>": "an account that may pause it and do nothing else, or none",
        ...OPEN,
        ...SUBACCOUNT,
      },
      examples: ["guard set --loss 500 --order 20000 --from 1", "guard set --monitor ACCOUNT --subaccount 1 --from 1"],
      async run(client, { owner, subaccount, loss, order, monitor: named, open, node }) {
        const monitor = named === "none" ? null : named && (await resolveAccount(named, { name: "--monitor", node }));
        return client.setLimits({ owner, subaccount, loss, order, monitor, open, prove: false });
      },
      text: onSubaccounts("set the limits of"),
      json: ["subaccounts"],
    }),
    "guard pause": send({
      about: "end a subaccount's orders and refuse new ones, as the owner, its second key or its monitor",
      input: { ...OWNER, "--reason <text>": "a public note of up to 64 bytes", ...SUBACCOUNT },
      examples: ["guard pause --from 1", "guard pause ACCOUNT --reason stolen --seed-file second.seed"],
      run: (client, { owner, subaccount, reason }) => client.pause({ owner, subaccount, reason, prove: false }),
      text: onSubaccounts("paused"),
      json: ["subaccounts"],
    }),
    "guard protect": send({
      about: "limit your daily withdrawals, and name a second key and a safe account",
      input: {
        "<limits...>": "amounts with their symbols, such as 5000 USD 2 ETH; no other asset can be withdrawn",
        "--second-key <account>": { ...required(`the account that can lift a limit and resume; ${ACCOUNT}`), parse: resolveAccount },
        "--safe-account <account>": { ...required("the account to which the second key can withdraw"), parse: resolveAccount },
        ...OPEN,
      },
      examples: ["guard protect 5000 USD 2 ETH --second-key 2 --safe-account 3 --from 1"],
      run: async (client, { secondKey, safeAccount, limits, open }) =>
        withChange(
          client,
          await client.protect({ secondKey, safeAccount, daily: limits.join(" ").split(/\s+(?=[\d.])/), open, prove: false }),
        ),
      text: describeChange,
    }),
    "guard unprotect": send({
      about: "end your daily limits and your second key, after 48 hours",
      examples: ["guard unprotect --from 1"],
      run: async (client) => withChange(client, await client.unprotect({ prove: false })),
      text: describeChange,
    }),
    "guard strike": send({
      about: "strike out a change of an owner's terms, as its second key or the owner",
      input: OWNER,
      examples: ["guard strike ACCOUNT --seed-file second.seed"],
      run: (client, { owner }) => client.strike({ owner, prove: false }),
      text: () => "struck the change out",
    }),
    "guard lift": send({
      about: "set what an owner can still withdraw today, as its second key",
      input: FUNDS,
      examples: ["guard lift ACCOUNT 20000 USD --seed-file second.seed"],
      run: (client, { owner, amount, asset }) => client.lift({ owner, amount: `${amount} ${asset}`, prove: false }),
      text: (_, { amount, asset }) => `the owner can withdraw ${amount} ${asset}`,
      json: (_, { amount, asset }) => ({ amount: `${amount} ${asset}` }),
    }),
    "guard rescue": send({
      about: "withdraw to an owner's safe account, as its second key or the owner",
      input: { ...FUNDS, ...subaccountField("default: 0 (spot); margin is in 1") },
      examples: ["guard rescue ACCOUNT 20000 USD --subaccount 1 --seed-file second.seed"],
      run: (client, { owner, subaccount, amount, asset }) =>
        client.rescue({ owner, subaccount, amount: `${amount} ${asset}`, prove: false }),
      text: (_, { amount, asset }) => `withdrew ${amount} ${asset} to the safe account`,
      json: (_, { amount, asset }) => ({ amount: `${amount} ${asset}` }),
    }),
    "guard resume": send({
      about: "end a pause at once, as the owner or its second key",
      input: { ...OWNER, ...subaccountField("default: all that are paused") },
      examples: ["guard resume --from 1", "guard resume ACCOUNT --seed-file second.seed"],
      run: (client, { owner, subaccount }) => client.resume({ owner, subaccount, prove: false }),
      text: onSubaccounts("resumed"),
      json: ["subaccounts"],
    }),
    "guard surveil": surveil,
  },
};

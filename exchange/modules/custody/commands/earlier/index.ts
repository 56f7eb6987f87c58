/** `custody repair draft`, `approve` and `apply`, which take false money back in version 2. They are frozen.
 *  CU125: in version 3 they run with an empty list, so that a script still reopens withdrawals. */

import { writeFile } from "node:fs/promises";
import { CommandFailure, messageOf, usageFailure } from "../../../../../command/failure.ts";
import { formatTable } from "../../../../../command/result.ts";
import { type InputOf, integer, KEY, type Parse, required } from "../../../../../command/sdk/command_input.ts";
import { command, commandsOf } from "../../../../../command/sdk/command_table.ts";
import type { CommandTable } from "../../../../../command/sdk/commands.ts";
import { warn } from "../../../../../command/sdk/outcome.ts";
import { decodeText } from "../../../../../node/config/text_file.ts";
import type { NodeModuleEntry } from "../../../../../node/modules/entry.ts";
import { readWithin } from "../../../../../storage/files/read_within.ts";
import { formatUnits, parseUnits } from "../../../../../types/assets/units.ts";
import { LARGE_FILE_BYTES_MAX } from "../../../../../types/file_limits.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { asUsage, print } from "../../../../command/sdk/trading.ts";
import type { CustodyState } from "../../api.ts";
import { type CustodyClient, custody } from "../../client/index.ts";
import { linkSteps } from "../../crypto/hashes.ts";
import { uncoveredOf } from "../../wire/books.ts";
import { type RepairList, repairListSchema } from "../../wire/repair_list.ts";
import { type Draft, draftRepair } from "./draft.ts";
import { overviewOf } from "./gains.ts";
import { pricesOf, unpricedOf } from "./prices.ts";

const { signerOf } = commandsOf((client) => client.use(custody).custody);
const CHARGES_SHOWN = 20;
const NO_LISTS =
  "Version 3 of custody takes no money back, so it has no charges and no approvals, and allows no deficit. " +
  "Cover the deficit, and run `sealstone custody reopen`.";

const hasLists = async (client: CustodyClient): Promise<boolean> => (await client.terms()).version < 3;

const itemsOf = (text: string): readonly string[] => text.replace(/\s*=\s*/g, "=").match(/[^\s,;]+/g) ?? [];
const accounts: Parse<readonly AccountId[]> = (text, { name }) => itemsOf(text).map((each) => accountOf(each, name));
const pairs: Parse<readonly (readonly [string, string])[]> = (text, { name }) =>
  itemsOf(text).map((item) => {
    const [, key, value] = /^([^=]+)=([^=]+)$/.exec(item) ?? [];
    if (key === undefined || value === undefined) throw usageFailure(`${name} takes pairs such as A=1,B=2, and not "${item}"`);
    return [key, value] as const;
  });

const LIST = { "<file>": "what `custody repair draft` has written", ...KEY } as const;
const DRAFT = {
  "--config <file>": required("the configuration of a stopped node, or of a restored backup; no key is needed"),
  "--earlier-config <file>": "the same for the state before the false entry, such as an older backup; default: --config",
  "--out <file>": required("write the list to this new file"),
  "--height <height>": { about: "use the state after this block; default: the last final one", parse: integer(1, Number.MAX_SAFE_INTEGER) },
  "--since <height>": {
    about: "the block of the first false entry; default: what the repair has noted",
    parse: integer(1, Number.MAX_SAFE_INTEGER),
  },
  "--prices <pairs>": { about: "what other assets are worth, such as BTC=60000,ETH=3000", parse: pairs },
  "--suspects <accounts>": { about: "take their whole gains before those of others", parse: accounts },
  "--spare <accounts>": { about: "charge them nothing, since their gains are known to be honest", parse: accounts },
  "--paid <pairs>": { about: "on a successor chain, ENTRY=ACCOUNT for each payment of a lost withdrawal", parse: pairs },
  "--allow-deficit <amount>": { about: "reopen withdrawals although so much is missing", default: "0" },
} as const;

export const repairCommands = (modules: readonly NodeModuleEntry[]): CommandTable => ({
  "custody repair": { about: "for version 2 of the module: take false money back after a repair's plan, and reopen withdrawals" },
  "custody repair draft": command({
    about: "compute from a node's data who has gained since the false entry, what is taken back, and the loss that is left",
    input: DRAFT,
    examples: ["custody repair draft --config copy/config.json --prices ETH=3000 --out list.json"],
    run: (input) => draft(input, modules),
  }),
  "custody repair approve": command({
    about: "for a witness: vote for a list that you have drafted yourself",
    input: LIST,
    examples: ["custody repair approve list.json --seed-file witness-1/account.seed"],
    async run(input) {
      const list = await readList(input.file);
      const client = await signerOf(input);
      const outcome = await client.approveRepair(list);
      const { firstStep } = linkSteps(list).approval;
      const text = (await hasLists(client))
        ? `Approved the list ${firstStep}. Once a quorum has, the venue runs \`sealstone custody repair apply\`.`
        : `Nothing was sent. ${NO_LISTS}`;
      print(input, { outcome, list: firstStep }, text);
    },
  }),
  "custody repair apply": command({
    about: "for the fee account: carry out an approved list, and reopen withdrawals if the deficit allows; it may be repeated",
    input: LIST,
    examples: ["custody repair apply list.json --seed-file venue.seed"],
    async run(input) {
      const list = await readList(input.file);
      const client = await signerOf(input);
      const isListed = await hasLists(client);
      if (!isListed) warn(NO_LISTS);
      const outcome = await client.applyRepair(list);
      const advice = isListed ? "Draft another list, or cover the deficit and run this again." : "Cover the deficit and run this again.";
      const next = outcome.isUnderRepair || (!isListed && outcome.deficit.units > 0n) ? advice : "Withdrawals are open again.";
      print(input, outcome, `The deficit is ${outcome.deficit.text}, and accounts owe ${outcome.owed.text}. ${next}`);
    },
  }),
});

async function draft(input: InputOf<typeof DRAFT>, modules: readonly NodeModuleEntry[]): Promise<void> {
  const payees = new Map(input.paid?.map(([entry, account]) => [Number(entry), accountOf(account, "--paid")]));
  // It loads most of a node, which no other command should wait for.
  const { ledgerAt } = await import("../wind_down/stored_ledger.ts");
  const now = await ledgerAt(input.config, modules, input.height);
  const state = asUsage(() => overviewOf(now));
  const { isUnderRepair, sinceHeight, decimals } = state;
  if (!isUnderRepair) throw usageFailure(`no repair is under way at height ${now.height}; use data from after the repair's plan`);
  const since = input.since ?? sinceHeight;
  if (state.version > 2) {
    warn(NO_LISTS);
    return write(input, emptyDraftOf(state), { since, height: now.height, decimals });
  }
  if (since === 0) throw usageFailure("give --since: the block that applied the first false entry, which its event `deposited` shows");
  if (since > now.height) throw usageFailure(`--since must be at most ${now.height}`);
  const prices = asUsage(() => pricesOf(now, input.prices ?? []));
  const deficitAllowed = asUsage(() => parseUnits(input.allowDeficit, decimals));
  const comparison = { before: await ledgerAt(input.earlierConfig ?? input.config, modules, since - 1), now, prices, payees };
  const drafted = asUsage(() => draftRepair({ ...comparison, suspects: input.suspects, spared: input.spare, deficitAllowed }));
  const unpriced = drafted.list.steps.length === 0 ? [] : unpricedOf(comparison);
  if (unpriced.length > 0) throw usageFailure(`give --prices for the assets that have changed hands: ${unpriced.join(", ")}`);
  await write(input, drafted, { since, height: now.height, decimals });
}

/** The venue bears the whole deficit. */
function emptyDraftOf(state: CustodyState): Draft {
  const list = { chainId: state.chainId, progress: state.progress, deficitMax: 0n, unbacked: 0n, openings: [], steps: [] };
  const deficit = uncoveredOf(state);
  return { list, charges: [], deficit, burnt: 0n, inAssets: 0n, held: 0n, atRisk: 0n, loss: deficit };
}

async function write(
  input: InputOf<typeof DRAFT>,
  drafted: Draft,
  { decimals, ...heights }: Readonly<Record<"since" | "height" | "decimals", number>>,
): Promise<void> {
  await writeFile(input.out, `${JSON.stringify(repairListSchema.write(drafted.list), undefined, 1)}\n`, { flag: "wx" }).catch(
    (cause: unknown) => {
      throw new CommandFailure("environment", `--out cannot be written: ${messageOf(cause)}`, { cause });
    },
  );
  const shown = (units: bigint): string => formatUnits(units, decimals);
  const sums = (["deficit", "burnt", "inAssets", "held", "atRisk", "loss"] as const).map((name) => [name, shown(drafted[name])]);
  const summary = { ...heights, list: linkSteps(drafted.list).approval.firstStep, ...Object.fromEntries(sums) };
  const charges = drafted.charges
    .toSorted((left, right) => Number(right.amount - left.amount))
    .map(({ account, gain, amount, held }) => ({ account, gain: shown(gain), charge: shown(amount), held: shown(held) }));
  const parts = [
    formatTable(Object.entries(summary).map(([name, value]) => [`${name}:`, `${value}`])),
    formatTable([["Account", "Gain", "Charge", "Held"], ...charges.slice(0, CHARGES_SHOWN).map((each) => Object.values(each))]),
    ...(charges.length > CHARGES_SHOWN ? [`--json lists all ${charges.length} accounts.`] : []),
  ];
  print(input, { ...summary, charges }, parts.join("\n\n"));
}

function accountOf(text: string, flag: string): AccountId {
  if (!/^[0-9a-f]{64}$/i.test(text)) throw usageFailure(`${flag} takes accounts of 64 hex digits, and not "${text}"`);
  return text.toLowerCase() as AccountId;
}

/** A list with many accounts is larger than what `readTextFile` takes. */
async function readList(path: string): Promise<RepairList> {
  try {
    const decoded = decodeText(await readWithin(path, LARGE_FILE_BYTES_MAX));
    if (!decoded.ok) throw new TypeError("it is no text");
    const json: unknown = JSON.parse(decoded.text);
    const list = repairListSchema.read(json);
    if (list === undefined) throw new TypeError(repairListSchema.explain(json));
    return list;
  } catch (cause) {
    throw new CommandFailure("usage", `${path} is not a list of \`custody repair draft\`: ${messageOf(cause)}`, { cause });
  }
}

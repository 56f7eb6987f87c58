/** `sealstone perp losses` lists who lost what between two heights (X284), and `perp contract repay` pays them back (X283). */

import { writeFile } from "node:fs/promises";
import { messageOf, usageFailure } from "../../../../command/failure.ts";
import { integer } from "../../../../command/sdk/command_input.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { readTextFile, tableBytesMax } from "../../../../node/config/text_file.ts";
import { HEIGHT_MAX } from "../../../../types/rpc/values.ts";
import type { LossesView } from "../client/losses.ts";
import { formatClaims, parseClaims } from "./claims_file.ts";
import { MARKET, read, send } from "./options.ts";
import { table } from "./text.ts";

const height = integer(1, HEIGHT_MAX - 1);

export const REPAYMENT_COMMANDS: CommandTable = {
  "perp contract repay": send({
    about: "pay the accounts of a file from a contract's insurance fund, or announce that",
    input: {
      ...MARKET,
      "<file>": "CSV with the columns owner, subaccount and amount, as `perp losses --out` writes it",
      "--allow-repaid": "also pay accounts that were repaid another amount before, or for which one is announced",
    },
    examples: ["perp contract repay BTC-PERP claims.csv --from 0"],
    async run(client, { market, file, allowRepaid }) {
      const payments = parseClaims(await readTextFile(file, "the file of claims", tableBytesMax()), file);
      return client.repay({ market, payments, allowRepaid, prove: false });
    },
    text({ total, skipped, announcements }, { market }) {
      const what = `${total} from the fund of ${market}${skipped === 0 ? "" : ` (rows that were paid or announced before: ${skipped})`}`;
      const numbers = announcements.map(({ announcement }) => announcement).join(", ");
      return numbers === "" ? `repaid ${what}` : `announced the repayment of ${what} as number ${numbers}; see: sealstone venue show`;
    },
  }),
  "perp losses": read({
    about: "list what each account lost or gained between two heights, against the true prices",
    input: {
      "<first>": { about: "the first height", parse: height },
      "<last>": { about: "the last height", parse: height },
      "<prices...>": "true prices such as BTC-PERP=60000; collateral is named by its spot market",
      "--out <file>": "also write the claims to a new CSV file, for `perp contract repay`",
    },
    examples: ["perp losses 9100 9180 BTC-PERP=60000 BTC/USD=60000 --out claims.csv"],
    async run(client, { first, last, prices, out }) {
      const losses = await client.losses({ fromHeight: first, toHeight: last, prices: pricesOf(prices) });
      if (out === undefined) return losses;
      await writeFile(out, formatClaims(losses), { flag: "wx" }).catch((error) => {
        throw usageFailure(`--out must name a new file in a folder that exists: ${messageOf(error)}`);
      });
      return losses;
    },
    text: describeLosses,
  }),
};

function pricesOf(words: readonly string[]): Readonly<Record<string, string>> {
  const prices = new Map<string, string>();
  for (const word of words) {
    const [, market, price] = /^([^=]+)=([^=]+)$/.exec(word) ?? [];
    if (market === undefined || price === undefined) throw usageFailure(`a price reads like BTC-PERP=60000, not "${word}"`);
    if (prices.has(market)) throw usageFailure(`${market} has two prices`);
    prices.set(market, price);
  }
  return Object.fromEntries(prices);
}

function describeLosses({ asset, accounts, claims }: LossesView): string {
  if (accounts.length === 0) return "No account lost or gained anything.";
  const rows = accounts.map(({ owner, subaccount, markets, hasUnvaluedCollateral, loss, forced, claim }) => {
    return [owner, [...markets, ...(hasUnvaluedCollateral ? ["(collateral not counted)"] : [])].join(" "), subaccount, loss, forced, claim];
  });
  return `${table(["owner", "markets", "subaccount", "loss", "forced", "claim"], rows, 2)}\nThe claims add up to ${claims} ${asset}.`;
}

/** `sealstone perp withdrawals`, and `sealstone perp contract profit-wait` and `freeze-profits` (X160, X161). */

import type { Command } from "commander";
import { orFail, sent } from "../../../node/cli/client.ts";
import { print } from "../../../node/cli/trading.ts";
import { durationOf, formatDuration } from "../../../node/command/duration.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import { formatTable } from "../../../node/command/result.ts";
import { reportGoverned } from "../../venue/commands/governed.ts";
import type { WithdrawalsView } from "../client/profits.ts";
import { PROFIT_WAIT_SECONDS } from "../wire/contracts.ts";
import { ACCOUNT, accountToRead, addOwn, type Options, report, signerOf } from "./options.ts";
import { describeProfitTerms, timeOf } from "./text.ts";

export function addWithdrawals(margin: Command): void {
  addOwn(margin, "withdrawals", "show what can be withdrawn now, and when profit follows")
    .argument(...ACCOUNT)
    .action(async (account: string | undefined, options: Options) => {
      const { client, id } = await accountToRead(account, options);
      const withdrawals = await orFail(client.withdrawals(id));
      if (withdrawals === undefined) throw usageFailure(`subaccount ${id.subaccount} holds no margin`);
      print(options, withdrawals, describeWithdrawals(withdrawals));
    });
}

/** `add` makes a subcommand of `contract` that signs. */
export function addProfitTerms(add: (name: string, about: string) => Command): void {
  add("profit-wait", "set the time that profit waits before it can be withdrawn, or announce that")
    .argument("<time>", "from 1h to 7d, in whole minutes")
    .action(async (time: string, options: Options) => {
      const seconds = secondsOf(time, PROFIT_WAIT_SECONDS.min);
      const governed = await sent((await signerOf(options)).setProfitWait({ seconds, prove: false }));
      reportGoverned(options, governed, ["set", "a change of"], `the wait for profit to ${formatDuration(1_000 * seconds)}`);
    });
  add("freeze-profits", "for the guardian: release no profit for a time; what was paid in can still leave")
    .argument("<time>", "at most 7d; 0 ends a freeze")
    .action(async (time: string, options: Options) => {
      const seconds = secondsOf(time, 0);
      const receipt = await sent((await signerOf(options)).freezeProfits({ seconds, prove: false }));
      report(options, receipt, seconds === 0 ? "ended the freeze of profits" : `froze profits for ${formatDuration(1_000 * seconds)}`);
    });
}

const secondsOf = (time: string, least: number): number =>
  durationOf(time, { name: "the time", plainUnit: "s", minMs: 1_000 * least, maxMs: 1_000 * PROFIT_WAIT_SECONDS.max }) / 1_000;

function describeWithdrawals({ asset, withdrawable, releases, ...terms }: WithdrawalsView): string {
  const later = releases.map(({ amount, atMs }) => [`from ${timeOf(atMs)}`, `${amount} ${asset} more`]);
  const rule = describeProfitTerms(terms) ?? ["profit", "shares an allowance that refills in eight hours"];
  return formatTable([["now", `${withdrawable} ${asset}`], ...later, rule]);
}

/** `custody status`: the module beside the contract. */

import { formatDuration } from "../../../../command/duration.ts";
import { EXIT_CODES } from "../../../../command/failure.ts";
import { formatTable } from "../../../../command/result.ts";
import { clientOf } from "../../../../command/sdk/client.ts";
import { TRUST } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";
import { formatUnits } from "../../../../types/assets/units.ts";
import { print } from "../../../command/sdk/trading.ts";
import { custody } from "../client/index.ts";
import type { WithheldDeposit } from "../client/recovery.ts";
import { deploymentHashOf } from "./deploy_files.ts";
import { auditCustody, type CustodyAudit } from "./evm/audit.ts";
import { requireOwnCode } from "./evm/deploy.ts";
import { collect } from "./evm/service.ts";
import { EVM_NODE, failing, providerOf } from "./evm_options.ts";

const WITHHELD_SHOWN = 20;

export const status = command({
  about: "compare the logs, the witnesses and the books with the contract; exit code 129 if the books disagree, 128 for other problems",
  input: {
    "--deployment <hash|file>": "also check the contract's code, by the transaction that created it or a venue file that names it",
    ...EVM_NODE,
    ...TRUST,
  },
  examples: ["custody status --evm-url-file provider.url"],
  run: (input, ending) =>
    failing(async () => {
      const evm = await providerOf(input);
      const client = clientOf(input).use(custody).custody;
      const audit = await auditCustody({ evm, custody: client });
      const withheld = audit.chain.withheld.units === 0n ? [] : await collect(client.withheld({ minHeight: audit.chain.height }));
      const transaction = input.deployment === undefined ? undefined : await deploymentHashOf(input.deployment);
      if (transaction !== undefined) await requireOwnCode(evm, { contract: audit.chain.contract, transaction });
      const code = transaction === undefined ? "" : "\nThe contract has the code of this release.";
      print(input, { ...audit, withheld }, describeAudit(audit) + code + describeWithheld(withheld));
      if (audit.problems.length > 0) ending.exitCode = audit.booksAgree ? EXIT_CODES.liveness : EXIT_CODES.safety;
    })(),
});

function describeWithheld(deposits: readonly WithheldDeposit[]): string {
  if (deposits.length === 0) return "";
  const rows = deposits
    .slice(0, WITHHELD_SHOWN)
    .map(({ entry, account, from = "unknown", amount }) => [`${entry}`, account, from, amount.text]);
  const more = deposits.length > WITHHELD_SHOWN ? `\n--json lists all ${deposits.length}.` : "";
  const advice = "These deposits have replaced forged payments. Repay honest senders by `sealstone custody reimburse ENTRY`.";
  return `\n\n${advice}\n${formatTable([["Entry", "Account", "Sender", "Withheld"], ...rows])}${more}`;
}

function describeAudit({ chain, contract, surplus, problems }: CustodyAudit): string {
  const shown = (units: bigint): string => `${formatUnits(units, chain.decimals)} ${chain.symbol}`;
  const { proposed, changeAtMs = 0 } = contract;
  const rows = [
    ["Contract", `${chain.contract} on chain ${chain.evmChainId}`],
    ["Version", `contract ${contract.version}, module ${chain.version}`],
    ["Token", contract.token],
    ["Owner", `${contract.owner}, whose changes wait ${formatDuration(contract.changeDelayMs)}`],
    ["Contract's log", `${contract.count} entries, ${contract.logHash}`],
    ["Module's log", `${chain.count} entries, ${chain.logHash}`],
    ["Balance", shown(contract.balance)],
    ["Supply", chain.supply.text],
    ["Waiting credits", chain.waiting.text],
    ["Unpaid", `${chain.unpaid.text} in ${chain.openCount} withdrawals; ${contract.pendingCount} requests are pending`],
    ...(chain.deficit.units > 0n ? [["Deficit", `${chain.deficit.text}; accounts owe ${chain.owed.text}`]] : []),
    ...(chain.hasDeficit ? [["", "withdrawals and deposits are refused until it is covered"]] : []),
    ["Surplus", shown(surplus)],
    ...(contract.surplus ? [["Plain transfers", `${shown(contract.surplus)}, which can be returned`]] : []),
    [
      "Daily limit",
      `${shown(contract.available)} left of ${shown(contract.dailyLimit)}; payments wait ${formatDuration(contract.payDelayMs)}`,
    ],
    ["Withdrawal fee", chain.withdrawalFee.text],
    ["Watchers", contract.watchers.join(", ") || "none"],
    ...(chain.alarms === 0 ? [] : [["Alarms", `${chain.alarms}; see \`sealstone module custody events alarm\``]]),
    ...(proposed === undefined
      ? []
      : [
          ["Proposed", `from ${new Date(changeAtMs).toISOString()}: a daily limit of ${shown(proposed.dailyLimit)}`],
          ["", `deposits from ${shown(proposed.depositMin)}, and the witnesses ${proposed.witnesses.join(", ")}`],
        ]),
  ];
  const witnesses = [...new Set([...chain.witnesses.map(({ address }) => address), ...contract.witnesses])].map((address) => {
    const listed = chain.witnesses.find((each) => each.address === address);
    return [
      address,
      contract.witnesses.includes(address) ? "yes" : "NO",
      listed?.account ?? "NOT IN THE MODULE",
      `${listed?.reported ?? "-"}`,
    ];
  });
  const verdict = problems.length === 0 ? "The books agree." : problems.join("\n");
  return [formatTable(rows), formatTable([["Witness", "In the contract", "Account", "Reported"], ...witnesses]), verdict].join("\n\n");
}

/** `custody find`: where a customer's deposits and withdrawals stand, and whose move it is. */

import { clientOf, printable } from "../../../../../command/sdk/client.ts";
import { integer, TRUST } from "../../../../../command/sdk/command_input.ts";
import { command } from "../../../../../command/sdk/command_table.ts";
import { print } from "../../../../command/sdk/trading.ts";
import { EVM_NODE, failing, providerOf } from "../evm_options.ts";
import type { FoundTransfer } from "./context.ts";
import { DEPTH, findTransfers } from "./search.ts";

const MOVES: Readonly<Record<FoundTransfer["waitsFor"], string>> = {
  nobody: "nothing is left to do",
  time: "nobody needs to act",
  evm: "it waits for the EVM chain",
  validators: "it waits for the validators",
  witnesses: "it waits for the witnesses",
  relayer: "it waits for a relayer",
  venue: "it waits for the venue",
  owner: "it waits for the contract's owner",
  issuer: "it waits for the token's issuer",
  customer: "it waits for the customer",
};

export const find = command({
  about: "say where each deposit and withdrawal stands, and whose move it is",
  input: {
    "<what>": "a transaction's hash of either chain, a wallet's address, an account, or a withdrawal's id",
    "--depth <n>": { about: `how many of the newest entries and events to search (default: ${DEPTH})`, parse: integer(1, 10_000_000) },
    ...EVM_NODE,
    ...TRUST,
  },
  examples: ["custody find 0x70997970C51812dc3A010C7d01b50e0d17dc79C8 --evm-url-file provider.url"],
  run: (input) =>
    failing(async () => {
      const found = await findTransfers(input.what, { client: clientOf(input), evm: await providerOf(input), depth: input.depth });
      const shown = found.transfers.length === 0 ? ["No deposit or withdrawal was found."] : found.transfers.map(describe);
      print(input, found, [...shown, ...found.gaps].join("\n\n"));
    })(),
});

function describe({ type, id, amount, account, address, stage, waitsFor, detail }: FoundTransfer): string {
  const lines = [
    `A ${type}${amount === undefined ? "" : ` of ${amount.text}`}: ${stage}; ${MOVES[waitsFor]}.`,
    detail,
    `${type === "deposit" ? "Entry  " : "Id     "} ${id}`,
    account && `Account ${account}`,
    address && `${type === "withdrawal" ? "To     " : "From   "} ${address}`,
  ];
  return lines.flatMap((line) => (line === undefined ? [] : printable(line))).join("\n  ");
}

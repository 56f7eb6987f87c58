/** Four bugs for each application of this folder. Each replaces a text that occurs once in its source. `steps` are the operations that it
 *  takes to show the bug. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export const DEEP_BUGS = [
  {
    application: "treasury",
    name: "an amendment keeps the count of approvals",
    steps: "create addOwner propose amend approve queue",
    from: "edition: proposal.edition + 1, approvals: 0 }",
    to: "edition: proposal.edition + 1 }",
  },
  {
    application: "treasury",
    name: "a revocation leaves the money reserved",
    steps: "create addOwner propose approve queue revoke",
    from: 'if (proposal.status === "queued") release(wallets, proposal);',
    to: "",
  },
  {
    application: "treasury",
    name: "two payments reserve the same money",
    steps: "create addOwner propose approve queue propose approve queue",
    from: "> wallet.balance - wallet.reserved)",
    to: "> wallet.balance)",
  },
  {
    application: "treasury",
    name: "cancelling a paid proposal releases its money again",
    steps: "create addOwner propose approve queue pay cancel",
    from: 'if (proposal.status !== "queued") return "ok";',
    to: 'if (proposal.status === "open") return "ok";',
  },
  {
    application: "loans",
    name: "the principal alone repays a late loan",
    steps: "request fund draw markLate repay",
    from: "state: repaid === loan.principal + loan.fee ?",
    to: "state: repaid >= loan.principal && repaid < loan.principal + 2n ?",
  },
  {
    application: "loans",
    name: "one claim lets the borrower close a loan with later repayments",
    steps: "request fund draw repay claim repay close",
    from: "if (loan.claimed < loan.repaid)",
    to: "if (loan.claimed === 0n && loan.repaid > 0n)",
  },
  {
    application: "loans",
    name: "a loan gets a second grace",
    steps: "request fund draw markLate grant markLate grant",
    from: "loan.graces >= GRACES_MAX",
    to: "loan.graces > GRACES_MAX",
  },
  {
    application: "loans",
    name: "after a seizure the lender claims repayments again",
    steps: "request fund draw repay claim markLate seize claim",
    from: "const amount = loan.repaid - loan.claimed;",
    to: 'const amount = loan.state === "seized" ? loan.repaid : loan.repaid - loan.claimed;',
  },
  {
    application: "tickets",
    name: "an offer outlives the handover to a waiting fan",
    steps: "announce buy buy wait offer giveBack",
    from: "position: head });\n      offers.delete({ show, serial });",
    to: "position: head });",
  },
  {
    application: "tickets",
    name: "a waiting fan's ticket is booked at the new price",
    steps: "announce buy buy wait reprice giveBack",
    from: "paid: next.deposit",
    to: "paid: row.price",
  },
  {
    application: "tickets",
    name: "a fan who left blocks the waiting list",
    steps: "announce buy buy wait wait leave giveBack",
    from: "while (head < row.tail && !waiting.has({ show, position: head })) head++;",
    to: "",
  },
  {
    application: "tickets",
    name: "a used ticket is resold and used again",
    steps: "announce buy offer checkIn take checkIn",
    from: 'return "invalid";\n      if (held.isUsed) return "used";',
    to: 'return "invalid";',
  },
];

/** Writes the application into `directory`, with the bug if one is given, and returns the file's path. */
export function writeDeep(directory: string, { application, from, to }): string {
  const scripts = new URL("../../../../scripts/", import.meta.url);
  const source = readFileSync(new URL(`${application}.ts`, import.meta.url), "utf8").replace('"../../../../scripts/', `"${scripts}`);
  if (from !== undefined && source.split(from).length !== 2) throw new Error(`${application}.ts does not have exactly one ${from}`);
  const file = join(directory, `${application}.mts`);
  writeFileSync(file, from === undefined ? source : source.replace(from, to));
  return file;
}

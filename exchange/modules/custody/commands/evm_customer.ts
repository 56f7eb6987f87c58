/** A customer's commands: `custody deposit` and `custody withdraw`. */

import { setTimeout as wait } from "node:timers/promises";
import type { AmountView } from "../../../../client/modules/amounts.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import { checkIsAccount } from "../../../../client/rekey/deposits.ts";
import { CommandFailure, usageFailure } from "../../../../command/failure.ts";
import { clientOf, sent } from "../../../../command/sdk/client.ts";
import { KEY, required } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { printReceipt } from "../../../../command/sdk/sending.ts";
import { readSigner, resolveAccount } from "../../../../command/sdk/testnet_account.ts";
import { print } from "../../../command/sdk/trading.ts";
import { amountOf } from "../client/context.ts";
import { EvmError } from "../client/evm_error.ts";
import { type CustodyClient, custody } from "../client/index.ts";
import { custodyWallet } from "../client/wallet.ts";
import { hasExits } from "../versions.ts";
import { withEvmSigner } from "./evm/signer.ts";
import { EVM_KEY, EVM_NODE, failing, providerOf, signerOf, unitsOf } from "./evm_options.ts";

const WAIT = { everyMs: 1_000, msMax: 2 * 3_600_000 } as const;

export const CUSTOMER_COMMANDS: CommandTable = {
  "custody deposit": command({
    about: "deposit the token from an EVM wallet into an account, and set a missing exit address; your own account is opened if it is new",
    input: {
      "<amount>": "in whole units, such as 12.50",
      "--to <account>": { about: "64 hex digits, or on a testnet an index; default: yours", parse: resolveAccount },
      "--open": "open the account of --to if it is new",
      "--wait": "wait until it is credited, and not only until it is mined; a new account needs that to get its exit address",
      "--accept-deficit": "deposit although the venue has a deficit, as for covering it; the deposit may then be withheld",
      ...EVM_KEY,
      ...EVM_NODE,
      ...KEY,
    },
    examples: ["custody deposit 100 --seed-file me.seed --evm-key-file wallet.key --evm-url-file provider.url"],
    run: (input) =>
      failing(async () => {
        const [evm, signer, account] = [await providerOf(input), await signerOf(input), input.to ?? (await readSigner(input)).id];
        const own = clientOf(input, input.to === undefined ? await readSigner(input) : undefined);
        const client = own.use(custody).custody;
        const terms = await client.terms();
        await checkIsAccount(own, account);
        const wallet = custodyWallet(withEvmSigner(evm, signer), terms);
        const { decimals } = await wallet.terms();
        if (decimals !== terms.decimals)
          throw usageFailure(`the token has ${decimals} decimals, and ${terms.symbol} has ${terms.decimals}`);
        const onStage = (stage: string, hash: string | undefined): void => void (hash && warn(`Sent ${hash} (${stage}).`));
        const amount = unitsOf(input.amount, decimals);
        const { open, acceptDeficit } = input;
        const mined = await wallet.deposit({ from: signer.address, account, amount, open, acceptDeficit, onStage });
        let { entry } = mined;
        let withheld: AmountView | undefined;
        if (input.wait === true)
          await until("the deposit is mined, but not credited yet", async () => {
            const now = await wallet.depositStage(mined.transaction);
            if (now.stage !== "finalized") return false;
            ({ entry } = now);
            const { count, height } = await client.status();
            if (count < entry) return false;
            for await (const each of client.withheld({ minHeight: height })) if (each.entry === entry) withheld = each.amount;
            return true;
          });
        const { text } = amountOf(terms, mined.amount);
        const next = input.wait === true ? "The chain has applied it." : "It is credited once the EVM chain has finalized it.";
        const lost = withheld && `${withheld.text} of it is withheld, since it has replaced forged payments`;
        const exitAddress = own.account === undefined || !hasExits(terms.version) ? undefined : await keepExitAddress(own, signer.address);
        if (own.account === undefined && hasExits(terms.version))
          warn("A deposit with --to sets no exit address. The account does that by `sealstone custody set-exit`.");
        print(
          input,
          { ...mined, entry, ...(exitAddress && { exitAddress }), ...(withheld && { withheld: withheld.units }) },
          `Deposited ${text} for ${account}, as entry ${entry}. ${lost === undefined ? next : `${lost}.`}`,
        );
        if (lost !== undefined) throw new CommandFailure("safety", `${lost}. Do not repeat it; ask the venue to reimburse entry ${entry}`);
      })(),
  }),
  "custody withdraw": command({
    about: "withdraw to an address on the EVM chain; the fee is paid beside the amount",
    input: {
      "<amount>": "in whole units, such as 12.50",
      "--to <address>": required("the EVM address that is paid"),
      "--wait": "wait until the payment is final on the EVM chain",
      ...KEY,
    },
    examples: ["custody withdraw 100 --to 0x70997970C51812dc3A010C7d01b50e0d17dc79C8 --seed-file me.seed"],
    async run(input) {
      const client = clientOf(input, await readSigner(input)).use(custody).custody;
      const receipt = await sent(client.withdraw({ to: input.to, amount: input.amount }));
      const { id, to, amount, fee } = receipt;
      const fields = { id: id ?? null, to, amount: amount.units, fee: fee.units };
      printReceipt(receipt, `withdrew ${amount.text} to ${to}, for a fee of ${fee.text}`, input, fields);
      if (input.wait !== true) return;
      if (id === undefined) throw new CommandFailure("environment", "the withdrawal is made, but no node gave its id to wait for");
      await until("the withdrawal is made, but not paid yet", () => isPaid(client, id));
    },
  }),
};

/** CU18: returns the account's exit address. The deposit has happened, so a failure here is only a warning. */
async function keepExitAddress(own: Client, wallet: string): Promise<string | undefined> {
  const client = own.use(custody).custody;
  function advise(why: string): undefined {
    warn(`The exit address is not set yet (${why}), so in a wind-down you would need the account's key to claim.`);
    warn(`Once the deposit is credited, run this with the account's key: sealstone custody set-exit ${wallet}`);
  }
  try {
    const present = await client.exit();
    if (present !== undefined) return present;
    if (!(await own.balance()).isOpen) return advise("the account is not open");
    await client.setExit(wallet);
    warn(`The account's exit address is now ${wallet}.`);
    return wallet.toLowerCase();
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return advise(error.reason);
  }
}

/** A record also ends when it is held or refunded. Throws CommandFailure for a refund. */
async function isPaid(client: CustodyClient, id: string): Promise<boolean> {
  if ((await client.withdrawal(id)) !== undefined) return false;
  let before: string | undefined;
  do {
    const { withdrawals, next } = await client.withdrawals({ before });
    const stage = withdrawals.find((each) => each.id === id)?.stage;
    if (stage === "refunded") throw usageFailure("the withdrawal was not paid; its amount is back in your account");
    if (stage !== undefined) return stage === "paid";
    before = next;
  } while (before !== undefined);
  return false;
}

/** It outlasts the nodes' errors, since the money is under way. */
async function until(state: string, isDone: () => Promise<boolean>): Promise<void> {
  for (const untilMs = performance.now() + WAIT.msMax; performance.now() < untilMs; await wait(WAIT.everyMs)) {
    try {
      if (await isDone()) return;
    } catch (error) {
      if (!(error instanceof EvmError || error instanceof ClientError)) throw error;
    }
  }
  throw new CommandFailure("liveness", `${state}. Do not repeat it; see \`sealstone custody status\``);
}

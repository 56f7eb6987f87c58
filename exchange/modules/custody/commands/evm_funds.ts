/** The commands that move the contract's funds without a record: a cover, a return of a plain transfer, and a move to a successor. */

import { usageFailure } from "../../../../command/failure.ts";
import type { JsonChoice } from "../../../../command/result.ts";
import { required } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { formatUnits } from "../../../../types/assets/units.ts";
import { print } from "../../../command/sdk/trading.ts";
import { ask, type ContractStage, decimalsOf, quantityOf, readContract } from "../client/contract.ts";
import { REFUSALS } from "../client/evm_error.ts";
import { calldataOf } from "../crypto/abi.ts";
import { checksummed } from "../crypto/address.ts";
import { logsCover } from "../versions.ts";
import { AMOUNT_LIMIT, type EvmAddress } from "../wire/terms.ts";
import { type SignedWithdrawal, typedDataOf } from "../wire/typed_data.ts";
import { ownerCalls } from "./evm/calls.ts";
import { advancePayment, returnPaymentOf } from "./evm/manual_payments.ts";
import { movePaymentOf, nextMoveStep, type OwnerStep } from "./evm/moving.ts";
import { addressOfSigner, withEvmSigner } from "./evm/signer.ts";
import { address, addresses, EVM_KEY, EVM_NODE, type EvmNodeChoice, failing, providerOf, signerOf, unitsOf } from "./evm_options.ts";

type ContractChoice = EvmNodeChoice & { readonly contract: EvmAddress };
type Prepared = Awaited<ReturnType<typeof openContract>> & { readonly payment: SignedWithdrawal };
type Signing = JsonChoice & { readonly evmKeyFile: string };

const CONTRACT = { "--contract <address>": { ...required("the custody contract"), parse: address }, ...EVM_NODE } as const;
const SUCCESSOR = { "--successor <address>": { ...required("the new contract, deployed with --predecessor"), parse: address } } as const;
const SIGNATURES = { "--signatures <list>": "what a quorum has got from `sign`, separated by commas; needed for the request" } as const;
const RETURN = {
  "<transaction>": "the hash of the plain transfer",
  "--to <address>": { about: "the recipient; default: the sender, which is wrong for a withdrawal from an exchange", parse: address },
  ...CONTRACT,
  ...EVM_KEY,
} as const;
const MOVE = {
  ...SUCCESSOR,
  "--amount <amount>": "what the first mover has signed, in whole units, if the balance has risen since",
  ...CONTRACT,
  ...EVM_KEY,
} as const;

export const FUNDS_COMMANDS: CommandTable = {
  "custody owner cover": command({
    about: "cover a deficit with the owner's tokens",
    input: { "<amount>": "in whole units", ...CONTRACT },
    examples: ["custody owner cover 2500 --contract C"],
    run: (input) =>
      failing(async () => {
        const { contract } = input;
        const { summary, decimals } = await openContract(input);
        const amount = unitsOf(input.amount, decimals);
        if (amount <= 0n || amount >= AMOUNT_LIMIT) throw usageFailure(REFUSALS.BadAmount);
        const atToken = (name: string) => ({ to: summary.token, data: calldataOf(`${name}(address,uint256)`, contract, amount) });
        if (!logsCover(summary.version))
          return printStep(input, { calls: [atToken("transfer")], next: "The first contract logs no cover." });
        const calls = [atToken("approve"), { to: contract, data: ownerCalls.cover(amount) }];
        printStep(input, { calls, next: "The deficit falls when the witnesses have reported the entry." });
      })(),
  }),
  "custody owner move": command({
    about: "show the next step of moving all funds to a successor; run it again after each",
    input: {
      ...SUCCESSOR,
      "--movers <addresses>": { about: "only from the first contract: new cold keys that sign its last payment", parse: addresses },
      ...CONTRACT,
    },
    examples: ["custody owner move --contract OLD --successor NEW"],
    run: (input) =>
      failing(async () => {
        const { evm, deployment, summary } = await openContract(input);
        const { owner } = await readContract(evm, { ...deployment, contract: input.successor }).summary();
        if (owner !== summary.owner) warn(`Warning: the successor has another owner, ${owner}. Make sure that it can sign on this chain.`);
        printStep(input, await nextMoveStep(evm, { ...input, ...deployment }));
      })(),
  }),
  "custody return": { about: "return a plain transfer out of the contract's surplus" },
  "custody return sign": command({
    about: "check a plain transfer, and sign its return with a witness's key",
    input: RETURN,
    examples: ["custody return sign HASH --contract C --evm-key-file witness.key"],
    run: (input) => failing(async () => sign(input, await prepareReturn(input)))(),
  }),
  "custody return send": command({
    about: "request the return with any key; run it again after the delay to have it paid",
    input: { ...RETURN, ...SIGNATURES },
    examples: ["custody return send HASH --contract C --signatures A,B,C --evm-key-file any.key"],
    run: (input) => failing(async () => send(input, await prepareReturn(input)))(),
  }),
  "custody move": { about: "the payment that moves the first contract's funds; `custody owner move` says when" },
  "custody move sign": command({
    about: "sign the payment with a mover's key",
    input: MOVE,
    examples: ["custody move sign --contract OLD --successor NEW --evm-key-file mover.key"],
    run: (input) => failing(async () => sign(input, await prepareMove(input)))(),
  }),
  "custody move send": command({
    about: "request the payment with any key; run it again after the delay to have it paid",
    input: { ...MOVE, ...SIGNATURES },
    examples: ["custody move send --contract OLD --successor NEW --signatures A,B,C --evm-key-file any.key"],
    run: (input) => failing(async () => send(input, await prepareMove(input)))(),
  }),
};

export async function openContract(input: ContractChoice) {
  const evm = await providerOf(input);
  const deployment = { contract: input.contract, evmChainId: Number(quantityOf(await ask(evm, "eth_chainId"))) };
  const reader = readContract(evm, deployment);
  const summary = await reader.summary();
  return { evm, deployment, reader, summary, decimals: await decimalsOf(evm, summary.token) };
}

export function printStep(input: JsonChoice, { calls, next }: OwnerStep): void {
  const lines = calls.map(({ to, data }) => `to:   ${to}\ndata: ${data}\n`);
  print(input, { calls: calls.map((call) => ({ ...call, value: "0" })), next }, [...lines, next].join("\n"));
}

async function prepareReturn(input: ContractChoice & Parameters<typeof returnPaymentOf>[2]): Promise<Prepared> {
  const opened = await openContract(input);
  return { ...opened, payment: await returnPaymentOf(opened.evm, opened.deployment, input) };
}

async function prepareMove(
  input: ContractChoice & { readonly successor: EvmAddress; readonly amount?: string | undefined },
): Promise<Prepared> {
  const opened = await openContract(input);
  const amount = input.amount === undefined ? undefined : unitsOf(input.amount, opened.decimals);
  return { ...opened, payment: await movePaymentOf(opened.evm, { ...opened.deployment, successor: input.successor }, amount) };
}

async function sign(input: Signing, { deployment, reader, payment, decimals }: Prepared): Promise<void> {
  const signer = await signerOf(input);
  if (!(await reader.roles()).witnesses.includes(addressOfSigner(signer)))
    throw usageFailure(`the contract does not list ${signer.address}`);
  if ((await reader.withdrawalStage(payment.id)).stage === "paid") throw usageFailure("this has been paid already");
  const signature = await signer.signTypedData(typedDataOf(deployment, payment));
  const result = { to: checksummed(payment.to), amount: formatUnits(payment.amount, decimals), signature };
  print(input, result, `Signed a payment of ${result.amount} to ${result.to}:\n${signature}`);
}

async function send(input: Signing & { readonly signatures?: string | undefined }, { evm, deployment, payment }: Prepared): Promise<void> {
  const signer = await signerOf(input);
  const signatures = input.signatures?.match(/[^\s,;]+/g) ?? [];
  const stage = await advancePayment(withEvmSigner(evm, signer), deployment, { payment, from: signer.address, signatures });
  print(input, stage, describe(stage));
}

function describe(found: ContractStage): string {
  if (found.stage === "delayed") return `It is requested. Run this command again after ${new Date(found.payableAtMs).toISOString()}.`;
  if (found.stage === "limited") return REFUSALS.AboveLimit;
  if (found.stage === "paused") return REFUSALS.IsPaused;
  return found.stage === "paid" || found.stage === "voided" ? `It is ${found.stage}.` : "Run this command again.";
}

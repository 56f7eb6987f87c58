/** `custody deploy`, and the calldata of the contract's owner (CU12). None of them needs a Sealstone node, which may be gone. */

import { writeFile } from "node:fs/promises";
import { CommandFailure, messageOf, usageFailure } from "../../../../command/failure.ts";
import { formatTable, type JsonChoice } from "../../../../command/result.ts";
import { duration, required } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";
import type { CommandEntry, CommandTable } from "../../../../command/sdk/commands.ts";
import { warn } from "../../../../command/sdk/outcome.ts";
import { print } from "../../../command/sdk/trading.ts";
import { ask, decimalsOf } from "../client/contract.ts";
import { NEEDS_VERSION_2 } from "../client/evm_error.ts";
import { checksummed } from "../crypto/address.ts";
import { addSection, contractRolesOf, readOpenVenue } from "./deploy_files.ts";
import { ownerCalls } from "./evm/calls.ts";
import { compilerInputOf } from "./evm/compile.ts";
import { deployCustody } from "./evm/deploy.ts";
import { withEvmSigner } from "./evm/signer.ts";
import { openContract } from "./evm_funds.ts";
import { address, addresses, EVM_KEY, EVM_NODE, failing, providerOf, signerOf, unitsOf } from "./evm_options.ts";
import { findQuorumRisk } from "./venue_section.ts";

const delay = duration({ plainUnit: "s", minMs: 1_000, maxMs: 365 * 86_400_000 });
const WITNESSES = { about: "the EVM addresses of 1 to 16 witnesses, separated by commas", parse: addresses } as const;
const DAILY_LIMIT = "what the contract pays in a day, beyond new deposits, in whole units";
const DEPOSIT_MIN = "the least deposit, in whole units";
const WATCHER = { "<watcher>": { about: "its EVM address", parse: address } } as const;
const SOME_ADDRESS = "0x70997970C51812dc3A010C7d01b50e0d17dc79C8";

const printCall = (input: JsonChoice, data: string): void => print(input, { value: "0", data }, data);
const plainCall = (name: "pause" | "resume" | "enact" | "cancel" | "sweep", about: string): CommandEntry =>
  command({ about, examples: [`custody owner ${name}`], run: async (input) => printCall(input, ownerCalls[name]()) });

export const OWNER_COMMANDS: CommandTable = {
  "custody deploy": command({
    about: "compile the custody contract and deploy it; needs solc, @openzeppelin/contracts and viem",
    input: {
      "[operators...]": "the public files from `sealstone network keys`, in place of --witnesses and --watchers",
      "--token <address>": { ...required("the ERC-20 token"), parse: address },
      "--owner <address>": { ...required("the multisig that resumes it and changes its settings; it cannot be replaced"), parse: address },
      "--witnesses <addresses>": WITNESSES,
      "--watchers <addresses>": { about: "the EVM addresses that may pause it, separated by commas", parse: addresses },
      "--daily-limit <amount>": required(DAILY_LIMIT),
      "--deposit-min <amount>": { about: DEPOSIT_MIN, default: "5" },
      "--pay-delay <time>": { about: "from a request to its payment", parse: delay, default: "20m" },
      "--change-delay <time>": { about: "from the owner's proposal to its effect", parse: delay, default: "48h" },
      "--exit-delay <time>": {
        about: "from the proposal of a move or a wind-down to its effect; default: 14d, or a longer --change-delay",
        parse: delay,
      },
      "--predecessor <address>": { about: "the contract whose funds will move to this one, which stays closed until then", parse: address },
      "--venue <file>": "a venue file, to which the section `custody` is added",
      "--input-out <file>": "write the compiler's standard JSON input there, with which a block explorer verifies the contract",
      ...EVM_KEY,
      ...EVM_NODE,
    },
    examples: ["custody deploy --token T --owner O --witnesses A,B,C,D --watchers E,F --daily-limit 1000000 --evm-key-file deployer.key"],
    run: (input) =>
      failing(async () => {
        const roles = await contractRolesOf(input);
        if (input.venue !== undefined) await readOpenVenue(input.venue, roles);
        if (input.operators.length > 0 && roles.watcherHosts === undefined)
          warn("Warning: a watcher shares a witness's host, so one break-in can take both. Before real money, give it a host of its own.");
        const { independent = 0 } = roles;
        const risk = findQuorumRisk({ hosted: roles.witnesses.length - independent, independent });
        // Plain addresses do not say where they run.
        if (input.operators.length > 0 && risk !== undefined) warn(`Warning: ${risk}.`);
        const [evm, signer, source] = [await providerOf(input), await signerOf(input), compilerInputOf("Custody.sol")];
        if (input.inputOut !== undefined) await writeFile(input.inputOut, source).catch(unwritten);
        const decimals = await decimalsOf(evm, input.token);
        if ((await ask(evm, "eth_getCode", input.owner, "latest")) === "0x")
          warn("Warning: the owner is no contract on this chain. It can never be replaced, so it should be a multisig.");
        let transaction = "";
        const { evmChainId, contract } = await deployCustody(withEvmSigner(evm, signer), {
          ...input,
          ...roles,
          from: signer.address,
          dailyLimit: unitsOf(input.dailyLimit, decimals),
          depositMin: unitsOf(input.depositMin, decimals),
          payDelayMs: input.payDelay,
          changeDelayMs: input.changeDelay,
          exitDelayMs: input.exitDelay,
          onSent(hash) {
            transaction = hash;
            warn(`Sent ${hash}.`);
          },
        });
        if (input.predecessor !== undefined) warn(NEEDS_VERSION_2);
        const result = { evmChainId, contract: checksummed(contract), decimals, token: checksummed(input.token) };
        print(input, result, formatTable(Object.entries(result).map(([name, value]) => [`${name}:`, `${value}`])));
        if (input.venue !== undefined) await addSection(input.venue, { ...result, ...roles, transaction, dailyLimit: input.dailyLimit });
      })(),
  }),
  "custody address": command({
    about: "show the EVM address of a key",
    input: EVM_KEY,
    examples: ["custody address --evm-key-file witness.key"],
    run: (input) =>
      failing(async () => {
        const signer = await signerOf(input);
        print(input, { address: signer.address }, signer.address);
      })(),
  }),
  "custody owner": { about: "print the calldata that the owner's multisig sends to the contract; nothing is sent" },
  "custody owner pause": plainCall("pause", "stop deposits, requests and payments"),
  "custody owner resume": plainCall("resume", "end a pause, and drop all pending requests"),
  "custody owner renew": command({
    about: "give a watcher the right to pause, for the first time or again",
    input: WATCHER,
    examples: [`custody owner renew ${SOME_ADDRESS}`],
    run: async (input) => printCall(input, ownerCalls.renewWatcher(input.watcher)),
  }),
  "custody owner remove": command({
    about: "take the right to pause from a watcher",
    input: WATCHER,
    examples: [`custody owner remove ${SOME_ADDRESS}`],
    run: async (input) => printCall(input, ownerCalls.removeWatcher(input.watcher)),
  }),
  "custody owner propose": command({
    about: "announce other witnesses or limits; what is not given stays as the contract has it now",
    input: {
      "--contract <address>": { ...required("the custody contract"), parse: address },
      "--witnesses <addresses>": WITNESSES,
      "--daily-limit <amount>": DAILY_LIMIT,
      "--deposit-min <amount>": DEPOSIT_MIN,
      ...EVM_NODE,
    },
    examples: [`custody owner propose --contract ${SOME_ADDRESS} --daily-limit 2000000`],
    run: (input) =>
      failing(async () => {
        if ((input.witnesses ?? input.dailyLimit ?? input.depositMin) === undefined)
          throw usageFailure("change what? Give --witnesses, --daily-limit or --deposit-min");
        const { reader, summary: now, decimals } = await openContract(input);
        const amount = (name: "dailyLimit" | "depositMin"): bigint =>
          input[name] === undefined ? now[name] : unitsOf(input[name], decimals);
        const witnesses = input.witnesses ?? (await reader.roles()).witnesses;
        printCall(input, ownerCalls.propose({ witnesses, dailyLimit: amount("dailyLimit"), depositMin: amount("depositMin") }));
      })(),
  }),
  "custody owner enact": plainCall("enact", "apply the proposal, within seven days after its delay; it drops all pending requests"),
  "custody owner cancel": plainCall("cancel", "withdraw the proposal"),
  "custody owner rotate": command({
    about: "replace stolen witnesses at once; nothing is paid until the change delay has passed. Not for the first contract",
    input: { "--witnesses <addresses>": { ...WITNESSES, required: true } },
    examples: ["custody owner rotate --witnesses A,B,C,D"],
    run: (input) => failing(async () => printCall(input, ownerCalls.rotate(input.witnesses)))(),
  }),
  "custody owner cancel-exit": command({
    about: "withdraw a proposed move, or a wind-down of which no claim has been paid",
    examples: ["custody owner cancel-exit"],
    run: async (input) => printCall(input, ownerCalls.cancelExit()),
  }),
  "custody owner sweep": plainCall("sweep", "pass on late transfers after a move, or what exceeds all claims after a wind-down"),
};

function unwritten(cause: unknown): never {
  throw new CommandFailure("environment", `--input-out cannot be written: ${messageOf(cause)}`, { cause });
}

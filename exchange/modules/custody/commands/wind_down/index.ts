/** `custody wind-down`, the owner's proposal, and `custody claim`. None of them needs a running Sealstone node. */

import { writeFile } from "node:fs/promises";
import { CommandFailure, messageOf, usageFailure } from "../../../../../command/failure.ts";
import { formatTable } from "../../../../../command/result.ts";
import { readAccount } from "../../../../../command/sdk/account.ts";
import { type InputOf, integer, required } from "../../../../../command/sdk/command_input.ts";
import { command } from "../../../../../command/sdk/command_table.ts";
import type { CommandTable } from "../../../../../command/sdk/commands.ts";
import { warn } from "../../../../../command/sdk/outcome.ts";
import { decodeText } from "../../../../../node/config/text_file.ts";
import type { NodeModuleEntry } from "../../../../../node/modules/entry.ts";
import { readWithin } from "../../../../../storage/files/read_within.ts";
import { formatUnits } from "../../../../../types/assets/units.ts";
import { LARGE_FILE_BYTES_MAX } from "../../../../../types/file_limits.ts";
import { print } from "../../../../command/sdk/trading.ts";
import { claimStatus, claimsOf, formatWindDown, needsKey, parseWindDown, sendClaim, type WindDown } from "../../client/claims.ts";
import { isOperating, readContract } from "../../client/contract.ts";
import { EvmError, REFUSALS } from "../../client/evm_error.ts";
import { checksummed } from "../../crypto/address.ts";
import { ownerCalls } from "../evm/calls.ts";
import { withEvmSigner } from "../evm/signer.ts";
import { printStep } from "../evm_funds.ts";
import { address, EVM_NODE, failing, providerOf, signerOf } from "../evm_options.ts";
import { sumOf } from "./amounts.ts";
import { type Withdrawn, withdrawalsIn } from "./claims.ts";
import { type DraftOptions, draftWindDown } from "./draft.ts";
import { describeCaveats } from "./report.ts";

const FILE = { "<file>": "what `custody wind-down` has written" } as const;
const WIND_DOWN = {
  "--config <file>": required("the configuration of a stopped node; no key is needed"),
  "--out <file>": "write the claims to this new file",
  "--height <height>": { about: "use the state after this block; default: the last final one", parse: integer(0, Number.MAX_SAFE_INTEGER) },
  "--accept-shortfall": "use this block even if its claims may pay a thief, at all customers' cost",
  "--contract <address>": { about: "the successor, if the funds have moved since that block", parse: address },
  "--trustee <address>": { about: "who gets, and must pass on, customers' money that has no address and no known key", parse: address },
  ...EVM_NODE,
} as const;
const CLAIM = {
  ...FILE,
  "--for <id>": "a Sealstone account, an exit address, or `all`; default: the account of --seed-file, or else the EVM key's address",
  "--seed-file <file>": "your Sealstone key, for a claim without an exit address; it is paid to --to, or else to the EVM key's address",
  "--evm-key-file <file>": "a file with any EVM private key that has gas; without it, the claims are only shown",
  "--to <address>": { about: "another recipient; it needs the key of the claim's own address", parse: address },
  ...EVM_NODE,
} as const;

export const windDownCommands = (modules: readonly NodeModuleEntry[]): CommandTable => ({
  "custody wind-down": command({
    about: "compute each account's claim from the data of a dead chain, and compare it with what the owner has proposed",
    input: WIND_DOWN,
    examples: ["custody wind-down --config v0/config.json --out claims.json"],
    run: (input) => failing(windDown)(input, modules),
  }),
  "custody owner wind-down": command({
    about: "propose these claims, which stops deposits and payments",
    input: { ...FILE, ...EVM_NODE },
    examples: ["custody owner wind-down claims.json"],
    run: (input) =>
      failing(async () => {
        const file = await readWindDown(input.file);
        const summary = await readContract(await providerOf(input), file).summary();
        if (!isOperating(summary)) throw usageFailure(REFUSALS.IsClosed);
        if (summary.logHash !== file.logHash)
          throw usageFailure("the log has changed; pause the contract, and run `custody wind-down` again");
        const next = "Publish the file and a node's data, so that customers can check and claim.";
        printStep(input, { calls: [{ to: file.contract, data: ownerCalls.proposeWindDown(file) }], next });
      })(),
  }),
  "custody claim": command({
    about: "show claims of a wind-down, and have those paid that are due",
    input: CLAIM,
    examples: [
      "custody claim claims.json --evm-key-file wallet.key",
      "custody claim claims.json --seed-file alice.seed --evm-key-file wallet.key",
      "custody claim claims.json --for ACCOUNT",
    ],
    run: (input) => failing(claim)(input),
  }),
});

async function windDown(input: InputOf<typeof WIND_DOWN>, modules: readonly NodeModuleEntry[]): Promise<void> {
  const evm = await providerOf(input);
  // It loads most of a node, which no other command should wait for.
  const { ledgerAt, StateNotKept } = await import("./stored_ledger.ts");
  const laterWithdrawals: Withdrawn[] = [];
  const ledger = await ledgerAt(input.config, modules, input.height, {
    onLater: (result) => laterWithdrawals.push(...withdrawalsIn(result)),
  });
  const replayTo: DraftOptions["replayTo"] = (height, onState) =>
    ledgerAt(input.config, modules, height, { onState }).catch((error: unknown) => {
      if (error instanceof StateNotKept) return undefined;
      throw error;
    });
  const options = { contract: input.contract, trustee: input.trustee, acceptShortfall: input.acceptShortfall, laterWithdrawals, replayTo };
  const { file, summary, entrusted, unexplained, uncollected, caveats } = await draftWindDown(ledger, evm, options);
  const shown = (units: bigint): string => formatUnits(units, file.decimals);
  if (input.out !== undefined)
    await writeFile(input.out, formatWindDown(file), { flag: "wx" }).catch((cause: unknown) => {
      throw new CommandFailure("environment", `--out cannot be written: ${messageOf(cause)}`, { cause });
    });
  if (unexplained > 0n)
    warn(`Warning: payments of ${shown(unexplained)} match no withdrawal. They were forged, or this node lacks later blocks.`);
  if (uncollected > 0n)
    warn(`Warning: accounts owe ${shown(uncollected)} more than they have. After a false entry, give a --height before it.`);
  const { windDown: proposed, balance, owner } = summary;
  const funds = balance + (proposed?.claimed ?? 0n);
  const isSame = proposed?.root === file.root && proposed.total === file.total;
  const result = {
    height: file.height,
    stateRoot: file.stateRoot,
    count: file.count,
    root: file.root,
    claims: file.claims.length,
    total: shown(file.total),
    toOwner: shown(sumOf(claimsOf(file, owner))),
    toTrustee: shown(entrusted),
    toKeys: shown(sumOf(file.claims.filter((each) => needsKey(file, each)))),
    shortfall: shown(file.total > funds ? file.total - funds : 0n),
    proposal: proposed === undefined ? "none" : isSame ? "same" : "different",
  };
  const table = formatTable(Object.entries(result).map(([name, value]) => [`${name}:`, `${value}`]));
  print(input, { ...result, ...caveats }, [table, ...describeCaveats(caveats)].join("\n\n"));
  if (result.proposal === "different")
    throw usageFailure("the owner has proposed other claims; compare the height, the trustee and the lines of its file");
}

async function claim(input: InputOf<typeof CLAIM>): Promise<void> {
  const file = await readWindDown(input.file);
  const signer = input.evmKeyFile === undefined ? undefined : await signerOf({ evmKeyFile: input.evmKeyFile });
  const holder = input.seedFile === undefined ? undefined : await readAccount(input.seedFile);
  const whose = input.for ?? holder?.id ?? signer?.address;
  if (whose === undefined) throw usageFailure("whose claims? Give --for, --seed-file or --evm-key-file");
  const claims = whose === "all" ? file.claims : claimsOf(file, whose);
  if (claims.length === 0) throw usageFailure("the file has no claim for this account or address; give your Sealstone account with --for");
  const evm = await providerOf(input);
  const wallet = signer === undefined ? evm : withEvmSigner(evm, signer);
  const shown = (units: bigint): string => formatUnits(units, file.decimals);
  const rows = [];
  let refused = 0;
  for (const each of claims) {
    // Whoever pays everybody's claims leaves those of keys to their holders.
    const isLeft = needsKey(file, each) && whose === "all" && each.account !== (holder?.signingKey ?? holder?.id);
    try {
      if (signer !== undefined && !isLeft && (await claimStatus(evm, file, each)).stage === "due")
        await sendClaim(wallet, file, each, { from: signer.address, recipient: input.to, signer: holder });
    } catch (error) {
      if (!(error instanceof EvmError)) throw error;
      warn(`The claim of ${each.account} is not paid: ${error.message}`);
      refused++;
    }
    const { stage, paid, claimableAtMs } = await claimStatus(evm, file, each);
    const to = needsKey(file, each) ? "its key (--seed-file)" : checksummed(each.to);
    rows.push({ account: each.signsFor ?? each.account, to, amount: shown(each.amount), paid: shown(paid), stage, claimableAtMs });
  }
  const lines = rows.map(({ account, to, amount, paid, stage, claimableAtMs = 0 }) => {
    return [account, to, amount, paid, stage === "delayed" ? `due at ${new Date(claimableAtMs).toISOString()}` : stage];
  });
  print(input, { claims: rows }, formatTable([["Account", "To", "Amount", "Paid", "Stage"], ...lines]));
  if (refused > 0) throw usageFailure(`${refused} of ${claims.length} claims could not be paid`);
}

/** The file of a million accounts has 150 MB, which is more than `readTextFile` takes. */
async function readWindDown(path: string): Promise<WindDown> {
  const bytes = await readWithin(path, LARGE_FILE_BYTES_MAX).catch((cause: unknown) => {
    throw new CommandFailure("usage", `the claims cannot be read: ${messageOf(cause)}`, { cause });
  });
  const decoded = decodeText(bytes);
  if (!decoded.ok) throw usageFailure(`${path} is no text file; name what \`custody wind-down\` has written`);
  return parseWindDown(decoded.text);
}

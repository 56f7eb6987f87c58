/** `custody anvil`: a local EVM chain with a test token, on which a real network can be rehearsed. */

import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { CommandFailure, messageOf } from "../../../../command/failure.ts";
import { formatTable } from "../../../../command/result.ts";
import { integer, required } from "../../../../command/sdk/command_input.ts";
import { command } from "../../../../command/sdk/command_table.ts";
import { readTextFileSync } from "../../../../node/config/text_file.ts";
import { print } from "../../../command/sdk/trading.ts";
import { readOperators, rolesOf } from "../../../venue_file/operator_file.ts";
import { ask } from "../client/contract.ts";
import { untilMined } from "../client/wallet.ts";
import { calldataOf } from "../crypto/abi.ts";
import { checksummed } from "../crypto/address.ts";
import { ANVIL_CHAIN_ID, type Anvil, startAnvil } from "./evm/anvil.ts";
import { type Artifact, compileCached, compilerInputOf } from "./evm/compile.ts";
import { deployArtifact } from "./evm/deploy.ts";
import { failing } from "./evm_options.ts";

const DECIMALS = 6;
const WALLETS = 3;
/** In whole units. */
const WALLET_FUNDS = 1_000_000n;
const ETHER = `0x${(10n ** 21n).toString(16)}`;

export const rehearsal = command({
  about: "run a local EVM chain with a test USDC until SIGINT or SIGTERM, for a rehearsal; it keeps nothing",
  input: {
    "[operators...]": "public files from `sealstone network keys`, whose EVM addresses get ether",
    "--out <directory>": required("where the keys of three funded wallets are written; everybody knows those keys"),
    "--port <n>": { about: "its port on 127.0.0.1", parse: integer(0, 65_535), default: "8545" },
  },
  examples: ["custody anvil --out wallets 1.json 2.json 3.json 4.json"],
  run: (input) =>
    failing(async () => {
      const addresses = [...rolesOf(await readOperators(input.operators)).values()].flatMap(({ evmAddress }) => evmAddress ?? []);
      const anvil = await startAnvil(input);
      try {
        const token = await prepare(anvil, addresses);
        const wallets = writeWallets(anvil, input.out);
        const stopped = new Promise((resolve) => process.once("SIGINT", resolve).once("SIGTERM", resolve));
        const rows = [["URL", anvil.url], ["Token", token], ...wallets.map(({ keyFile, address }) => [keyFile, address])];
        const text = `${formatTable(rows)}\nEach wallet has ${WALLET_FUNDS} test USDC on chain ${ANVIL_CHAIN_ID}. Ctrl-C ends it.`;
        print(input, { evmUrl: anvil.url, evmChainId: ANVIL_CHAIN_ID, token, wallets }, text);
        await stopped;
      } finally {
        await anvil.stop();
      }
    })(),
});

/** Returns the token's address, which is the same on each new anvil. */
async function prepare({ evm, wallets }: Anvil, addresses: readonly string[]): Promise<string> {
  const from = wallets[0]?.address ?? "";
  await ask(evm, "anvil_setLoggingEnabled", false);
  const code = compileCached(compilerInputOf("TestTokens.sol")).TestUsdc as Artifact;
  const { contract: token } = await deployArtifact(evm, code, { from, args: [DECIMALS] });
  for (const { address } of wallets.slice(0, WALLETS)) {
    const data = calldataOf("mint(address,uint256)", address, WALLET_FUNDS * 10n ** BigInt(DECIMALS));
    await untilMined(evm, String(await ask(evm, "eth_sendTransaction", { from, to: token, data })));
  }
  for (const address of addresses) await ask(evm, "anvil_setBalance", address, ETHER);
  // A block is finalized only when later ones follow.
  await ask(evm, "evm_setIntervalMining", 1);
  return checksummed(token);
}

/** Replaces no file. */
function writeWallets({ wallets }: Anvil, directory: string) {
  return wallets.slice(0, WALLETS).map(({ address, privateKey }, index) => {
    const keyFile = join(directory, `test-${index + 1}.key`);
    try {
      mkdirSync(directory, { recursive: true });
      const isWritten = existsSync(keyFile) && readTextFileSync(keyFile, "the key").trim() === privateKey;
      if (!isWritten) writeFileSync(keyFile, `${privateKey}\n`, { flag: "wx", mode: 0o600 });
    } catch (cause) {
      throw new CommandFailure("environment", `${keyFile} cannot be written: ${messageOf(cause)}`, { cause });
    }
    return { address, keyFile };
  });
}

/** `sealstone validator handover` (RS14): asks the signer, with the active node's key, to move the lease to the standby. */

import process from "node:process";
import { CommandFailure, type FailureCode, usageFailure } from "../../command/failure.ts";
import { type JsonChoice, printResult } from "../../command/result.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import type { HandoverOutcome } from "../../types/signer/messages.ts";
import { readConfig } from "../config/config.ts";
import { readGenesis } from "../config/genesis_file.ts";
import { signerAccessOf } from "../config/identity.ts";
import { readPassphrase } from "../config/passphrase.ts";
import { askHandover } from "../signer/client.ts";
import { readNodeKeyFile } from "../signer/node_keys.ts";

const REFUSALS: Readonly<Record<Exclude<HandoverOutcome, "done">, readonly [FailureCode, string]>> = {
  notHolder: ["usage", "this node does not hold the lease, so nothing was changed; run the command with the active node's configuration"],
  noStandby: ["environment", "no standby is connected to the signer, so nothing was changed; start it, and wait until its /ready says so"],
  standbyBehind: ["environment", "the standby has not caught up or reaches no quorum, so nothing was changed; its /ready says which"],
  timedOut: ["liveness", "the standby did not get the lease in time; `sealstone query status` on either node shows which is active"],
};

export async function handOver(configFile: string, options: JsonChoice & { readonly passphraseFile: string | undefined }): Promise<void> {
  const warn = (message: string): void => void process.stderr.write(`Warning: ${message}\n`);
  const config = await readConfig(configFile, warn);
  if (config.signer === undefined) throw usageFailure(`${configFile} names no "signer", and only two nodes of one signer can hand over`);
  const keys = await readNodeKeyFile(config.keyFile, await readPassphrase(config.passphraseEnv, options.passphraseFile), warn);
  const chainId = chainIdOf(await readGenesis(config.genesis, warn));
  const outcome = await askHandover(signerAccessOf(config, { chainId, keys }));
  if (outcome !== "done") throw new CommandFailure(...REFUSALS[outcome]);
  printResult({ ok: true }, { json: options.json, text: "The other node has the lease now. This one is the standby, and may be stopped." });
}

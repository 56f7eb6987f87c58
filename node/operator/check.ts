/** `sealstone validator --check`: validates a configuration, its genesis and its keys without starting a node. */

import { formatTable, type JsonChoice, printResult } from "../../command/result.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { readConfig } from "../config/config.ts";
import { readGenesis } from "../config/genesis_file.ts";
import { findValidatorIndex, readOwnKeys, requirePossession, sealingOf } from "../config/identity.ts";
import { readPassphrase } from "../config/passphrase.ts";
import { peerWarningsOf } from "../config/peer_warnings.ts";
import { withMembers } from "../config/switches.ts";
import { chainOf, createApplication } from "../machine/application.ts";
import { loadBlsBackend } from "../machine/bls_backend.ts";
import { describeOtherCode, ownCodeOf } from "../modules/application_code.ts";
import type { ListedEntry } from "../modules/entry.ts";
import { closedOf } from "../network/closed.ts";

interface CheckOptions extends JsonChoice {
  readonly passphraseFile: string | undefined;
  readonly modules: readonly ListedEntry[];
}

/** Prints what would run, with warnings. Throws CommandFailure for what would prevent a start. */
export async function checkValidator(configFile: string, { passphraseFile, modules, json }: CheckOptions): Promise<void> {
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const config = await readConfig(configFile, warn);
  const genesis = await readGenesis(config.genesis, warn);
  const { suite: bls } = await loadBlsBackend();
  requirePossession(genesis.validators, bls);
  const { ledger } = await createApplication(chainOf(genesis, config, modules), { warn: () => undefined });
  const otherCode = ledger && describeOtherCode(ownCodeOf(modules), ledger.modules);
  if (otherCode !== undefined) warn(otherCode);
  const keys = await readOwnKeys(config, await readPassphrase(config.passphraseEnv, passphraseFile), warn);
  const { observer, upgradedChain, keyFile, dataDirectory, listen, rpc, peers, signer } = config;
  const closed = closedOf(config, genesis);
  const chain = withMembers(genesis, config.members);
  const self = observer ? undefined : findValidatorIndex({ keys, genesis: chain, bls, keyFile, upgradedChain });
  const sealing = (await sealingOf(genesis, { self, keys, keyFile }))?.suite.name ?? null;
  const { name, validators } = genesis;
  warnings.push(...peerWarningsOf({ peers, closed, validators, self, hasMembers: chain.members !== undefined || upgradedChain }));
  if (signer !== undefined && peers.length === 0 && validators.length > 1)
    warnings.push('"peers" is empty, and a node without the lease learns no addresses from others; list the other validators');
  const chainId = chainIdOf(genesis);
  const role = self === undefined ? `full node, following ${validators.length} validators` : `validator ${self} of ${validators.length}`;
  const rows = [
    ["Chain", `${name} (${chainId})`],
    ["Role", role],
    ...(signer === undefined ? [] : [["Signer", `${signer.address}, key ${signer.key}`]]),
    ["Sealing", sealing === null ? "off" : "on"],
    ["Data", dataDirectory],
    ["Listen", listen.join(", ")],
    ...(closed === undefined ? [] : [["Closed", `own nodes: ${closed.ownNodes.join(", ") || "none"}`]]),
    ["RPC", `${rpc.host}, port ${rpc.port}`],
  ];
  printResult(
    {
      ok: true,
      chainId,
      name,
      validator: self ?? null,
      validators: validators.length,
      sealing,
      dataDirectory,
      listen,
      rpc,
      signer,
      warnings,
    },
    { json, text: describeCheck(rows, warnings) },
  );
}

export function describeCheck(rows: readonly (readonly string[])[], warnings: readonly string[]): string {
  const result = warnings.length === 0 ? ["The configuration is valid."] : warnings.map((warning) => `Warning: ${warning}`);
  return [formatTable(rows), ...result].join("\n\n");
}

/** The commands that work on a signer's folder alone: `status`, `init`, `add-node` and `reset` (RS5). */

import { join } from "node:path";
import { usageFailure } from "../../command/failure.ts";
import { formatTable } from "../../command/result.ts";
import { epochOf } from "../../engine/signer/state.ts";
import type { Files } from "../../storage/files/files.ts";
import { toHex } from "../../types/bytes.ts";
import { FILE_BYTES_MAX } from "../../types/file_limits.ts";
import type { SigningStop } from "../../types/votes/signing_stop.ts";
import { PASSPHRASE_ENV } from "../config/config.ts";
import { readGenesis } from "../config/genesis_file.ts";
import type { Warn } from "../config/json_file.ts";
import { readKeyFile } from "../config/key_store.ts";
import { readPassphrase } from "../config/passphrase.ts";
import { readBytes } from "../config/text_file.ts";
import { NODE_NAME, NODE_NAME_RULE, readLinkKeys, readSignerConfig, SIGNER_FILES, SIGNER_NODES_MAX } from "./config.ts";
import { editJsonFile } from "./edit_json.ts";
import { costOfKeyFile, newNodeKeyFile, newRecord, requireNoRecord, validatorKeyOf, writeFileNow, writeFolder } from "./folder.ts";
import { RecordFile, readRecord, withFolderLocked } from "./record.ts";

export interface FolderCommand {
  readonly files: Files;
  readonly folder: string;
  readonly passphraseFile?: string | undefined;
  readonly warn: Warn;
}

/** What a command prints, with and without `--json`. */
export interface Outcome {
  readonly result: Readonly<Record<string, unknown>>;
  readonly text: string;
}

export const HOW_TO_RESUME = "It signs no votes until `sealstone validator rotate` names its store id, or until `sealstone signer resume`.";

export async function signerStatus({ files, folder, warn }: FolderCommand): Promise<Outcome> {
  const { listen, nodes, counterFile = null } = await readSignerConfig(folder, warn);
  const { chainId, validatorKey, phase, state } = readRecord({ files, folder }).record;
  const { store, floor, anchor, stop, resumedAbove } = state.position;
  const signerKey = toHex((await readLinkKeys(folder, warn)).publicKey);
  const [epoch, signedView = null] = [epochOf(state), state.records.at(-1)?.view];
  const above = resumedAbove === undefined ? "" : `, from epoch ${resumedAbove.epoch} on and above view ${resumedAbove.view}`;
  const signing = {
    pending: "no: the import is not finished",
    retired: "no: it was exported",
    active: describeStop(stop) ?? `yes${above}`,
  };
  const rows = [
    ["Chain", chainId],
    ["Validator key", validatorKey],
    ["Store id", store],
    ["Signer key", signerKey],
    ["Listen", listen],
    ["Nodes", nodes.map(({ name }) => name).join(", ") || "none"],
    ["Counter file", counterFile ?? "none, so a rollback would go unnoticed"],
    ["Epoch", String(epoch)],
    ["Last signed view", String(signedView ?? "none on record")],
    ["Signs", signing[phase]],
  ];
  const position = { epoch, floor, anchor, signedView, stop: stop ?? null, resumedAbove: resumedAbove ?? null };
  return { result: { chainId, validatorKey, store, signerKey, listen, nodes, counterFile, phase, ...position }, text: formatTable(rows) };
}

export async function initSigner(
  given: FolderCommand & {
    readonly genesis: string;
    readonly listen: string;
    readonly counterFile: string | undefined;
    readonly hasNeverSigned: boolean;
  },
): Promise<Outcome> {
  const { files, folder, listen, counterFile, warn } = given;
  const keyPath = join(folder, SIGNER_FILES.keys);
  if (!files.exists(keyPath)) throw usageFailure(`${keyPath} is missing; create it with \`sealstone validator keygen --out ${keyPath}\``);
  const keys = await readKeyFile(keyPath, await readPassphrase(PASSPHRASE_ENV, given.passphraseFile), warn);
  const record = newRecord(await readGenesis(given.genesis, warn), {
    validatorKey: validatorKeyOf(keys),
    isStopped: !given.hasNeverSigned,
  });
  const genesis = await readBytes(given.genesis, "genesis", FILE_BYTES_MAX);
  return withFolderLocked(given, async () => {
    requireNoRecord(files, folder);
    const used = [join(folder, SIGNER_FILES.config), counterFile].find((path) => path !== undefined && files.exists(path));
    if (used !== undefined)
      throw usageFailure(`${used} exists, so there was a signer already; if its record is lost, run \`sealstone signer reset\``);
    const signerKey = writeFolder(files, folder, { genesis, config: { listen, counterFile, requireProofs: true, nodes: [] } });
    RecordFile.create(given, record).close();
    const { store } = record.state.position;
    const lines = [
      `Made the signer in ${folder}. Its store id is ${store}.`,
      ...(given.hasNeverSigned ? [] : [`Its record is stopped, because the key may have signed before. ${HOW_TO_RESUME}`]),
      "Next: `sealstone signer add-node` for each node, then `sealstone signer run`.",
    ];
    return { result: { folder, signerKey, store, isStopped: !given.hasNeverSigned }, text: lines.join("\n") };
  });
}

export async function addNode(
  given: FolderCommand & { readonly name: string; readonly keyFile: string; readonly nodePassphraseFile?: string | undefined },
): Promise<Outcome> {
  const { files, folder, name, keyFile, warn } = given;
  const config = await readSignerConfig(folder, warn);
  const advice = `remove a node from ${join(folder, SIGNER_FILES.config)} first`;
  if (!NODE_NAME.test(name)) throw usageFailure(`--name ${NODE_NAME_RULE}`);
  if (config.nodes.some((node) => node.name === name))
    throw usageFailure(`the signer has a node ${name} already; choose another name, or ${advice}`);
  if (config.nodes.length >= SIGNER_NODES_MAX) throw usageFailure(`a signer has two nodes at most; ${advice}`);
  if (files.exists(keyFile)) throw usageFailure(`${keyFile} exists and is not overwritten; name another file`);
  const own = await readPassphrase(config.passphraseEnv, given.passphraseFile);
  const passphrase = given.nodePassphraseFile === undefined ? own : await readPassphrase(config.passphraseEnv, given.nodePassphraseFile);
  const keys = await readKeyFile(config.keyFile, own, warn);
  const signer = { address: config.listen, key: toHex((await readLinkKeys(folder, warn)).publicKey) };
  const { text, key } = await newNodeKeyFile(keys, { passphrase, cost: await costOfKeyFile(config.keyFile) });
  writeFileNow(files, keyFile, text);
  await editJsonFile(given, join(folder, SIGNER_FILES.config), () => ({ nodes: [...config.nodes, { name, key }] }));
  const lines = [
    `Wrote the key file of node ${name} to ${keyFile}. The signer admits it from its next start on.`,
    'Move the file to that node\'s host, and name it as "keyFile" in its configuration. Add this there, with an address that it can dial:',
    `  "signer": ${JSON.stringify(signer)}`,
  ];
  return { result: { name, key, keyFile, signer }, text: lines.join("\n") };
}

/** RS5. It is safe on any folder, since the new record signs nothing by itself. */
export async function resetSigner({ files, folder, passphraseFile, warn }: FolderCommand): Promise<Outcome> {
  const config = await readSignerConfig(folder, warn);
  const keys = await readKeyFile(config.keyFile, await readPassphrase(config.passphraseEnv, passphraseFile), warn);
  const record = newRecord(await readGenesis(config.genesis, warn), { validatorKey: validatorKeyOf(keys), isStopped: true });
  const place = { files, folder, counterFile: config.counterFile };
  await withFolderLocked(place, async () => RecordFile.create(place, record).close());
  const { store } = record.state.position;
  return { result: { store }, text: `The signer has a new, stopped record. Its store id is ${store}.\n${HOW_TO_RESUME}` };
}

function describeStop(stop: SigningStop | undefined): string | undefined {
  if (stop === undefined) return undefined;
  return stop.kind === "store"
    ? "stopped: an earlier record was lost"
    : `stopped: its key signed a ${stop.kind} in view ${stop.view} elsewhere`;
}

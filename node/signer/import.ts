/** RS15: `sealstone signer import`. The steps are ordered so that a crash leaves at most one side able to sign:
 *
 *    1. the folder is written with a pending record     the store signs; a repetition begins again, with a new token
 *    2. the store is marked with the record's token     neither signs; a repetition goes on with this folder, and no other
 *    3. the record is activated                         the signer signs
 *    4. the node loses its key file, and is configured for the signer */

import { realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { CommandFailure, usageFailure } from "../../command/failure.ts";
import { validatorSetContext } from "../../crypto/hashes.ts";
import type { SignerState, VotedBlock } from "../../engine/signer/interface.ts";
import { applyChange } from "../../engine/signer/state.ts";
import { TEMPORARY_SUFFIX } from "../../storage/files/files.ts";
import type { Store } from "../../storage/interface.ts";
import { changeSignerMark } from "../../storage/signer_mark.ts";
import { blockCodec } from "../../types/blocks/block.ts";
import { bytesEqual, toHex } from "../../types/bytes.ts";
import { FILE_BYTES_MAX } from "../../types/file_limits.ts";
import { type NodeConfig, readConfig } from "../config/config.ts";
import { readGenesis } from "../config/genesis_file.ts";
import { readKeyFile } from "../config/key_store.ts";
import { readPassphrase } from "../config/passphrase.ts";
import { readBytes } from "../config/text_file.ts";
import { BlockFiles } from "./block_files.ts";
import { parseHostPort } from "./channel.ts";
import { readLinkKeys, SIGNER_FILES } from "./config.ts";
import { editJsonFile } from "./edit_json.ts";
import { costOfKeyFile, newNodeKeyFile, newRecord, requireNoRecord, validatorKeyOf, writeFileNow, writeFolder } from "./folder.ts";
import { readJournal } from "./journal.ts";
import { nodeKeyFileBeside, positionOfStore, removeKeyFile, storeIdentityOf, withStore } from "./moving.ts";
import { blocksPlaceOf, RecordFile, readRecord, recordDirectoryOf, withFolderLocked } from "./record.ts";
import type { SignerRecord } from "./record_format.ts";
import { requireActive } from "./start.ts";
import { type FolderCommand, HOW_TO_RESUME, type Outcome } from "./upkeep.ts";

export interface ImportOptions extends FolderCommand {
  readonly configFile: string;
  readonly listen: string;
  /** Where the node dials. Undefined: `listen`. */
  readonly address: string | undefined;
  /** It is on the signer's host, so the signer's first start writes it. */
  readonly counterFile: string | undefined;
  readonly hasNeverSigned: boolean;
}

const FOLDER_NAMES: readonly string[] = [...Object.values(SIGNER_FILES), "record", "lock", "lost+found"];

export async function importValidator(given: ImportOptions): Promise<Outcome> {
  const { files, folder, configFile, warn, address = given.listen } = given;
  const config = await readConfig(configFile, warn);
  if (config.observer) throw usageFailure(`configuration ${configFile} is that of a full node or a builder, which has no validator's keys`);
  const dialed = parseHostPort(address);
  if (dialed === undefined || dialed.port === 0 || ["0.0.0.0", "::"].includes(dialed.host))
    throw usageFailure(`the node cannot dial ${address}; give the signer's address with --address HOST:PORT`);
  const stranger = files.list(folder).find((name) => !FOLDER_NAMES.some((own) => name === own || name === own + TEMPORARY_SUFFIX));
  if (stranger !== undefined) throw usageFailure(`${folder} is not empty (it has ${stranger}); name a new folder`);
  // The counter file is left out, since it is on the other host.
  const place = { files, folder, counterFile: undefined };
  return withFolderLocked(place, async () => {
    const found = readJournal(files, recordDirectoryOf(folder));
    const earlier = typeof found === "string" ? undefined : found.record;
    const mark = storeIdentityOf(files, config)?.signerMark;
    if (mark === undefined && config.signer === undefined) await writeAndMark(given, config, earlier);
    else if (mark === undefined || mark !== earlier?.token)
      throw usageFailure(
        `this node has a signer already, and not in ${folder}; if an import was interrupted, repeat it with the same --out`,
      );
    if (readRecord(place).record.phase === "pending") {
      const file = RecordFile.open(place, { acceptMissingCounter: false });
      try {
        file.replace({ phase: "active" });
      } finally {
        file.close();
      }
    }
    const { record } = readRecord(place);
    requireActive(record, folder);
    const signer = config.signer ?? { address, key: toHex((await readLinkKeys(folder, warn)).publicKey) };
    if (config.signer === undefined) {
      removeKeyFile(given, config.keyFile);
      await editJsonFile(given, configFile, ({ keyFile }) => ({ keyFile: nodeKeyFileBeside(String(keyFile)), signer }));
    }
    return outcomeOf(given, record, signer);
  });
}

/** Steps 1 and 2. `earlier` is the record that the folder has. */
async function writeAndMark(given: ImportOptions, config: NodeConfig, earlier: SignerRecord | undefined): Promise<void> {
  const { files, folder, listen, counterFile, warn } = given;
  if (earlier?.phase !== "pending") requireNoRecord(files, folder);
  const passphrase = await readPassphrase(config.passphraseEnv, given.passphraseFile);
  const keys = await readKeyFile(config.keyFile, passphrase, warn);
  const [keyFile, genesis] = [await readBytes(config.keyFile, "key file"), await readBytes(config.genesis, "genesis", FILE_BYTES_MAX)];
  const keysInFolder = files.readAll(join(folder, SIGNER_FILES.keys));
  if (dirname(realpathSync(config.keyFile)) === realpathSync(folder) || !bytesEqual(keysInFolder ?? keyFile, keyFile))
    throw usageFailure(`${folder} has a key file already; name a new folder`);
  const nodeKeyFile = nodeKeyFileBeside(config.keyFile);
  if (keysInFolder === undefined && files.exists(nodeKeyFile))
    throw usageFailure(`${nodeKeyFile} is in the way of the node's new key file; move it away`);
  const cost = await costOfKeyFile(config.keyFile);
  const node = await newNodeKeyFile(keys, { passphrase, cost, nodeSeed: keys.nodeSeed });
  const record = newRecord(await readGenesis(config.genesis, warn), { validatorKey: validatorKeyOf(keys), isStopped: true });
  const writePending = (state: SignerState): void => {
    const { passphraseEnv } = config;
    writeFolder(files, folder, {
      genesis,
      keyFile,
      config: { passphraseEnv, listen, counterFile, requireProofs: true, nodes: [{ name: "primary", key: node.key }] },
    });
    writeFileNow(files, nodeKeyFile, node.text);
    RecordFile.create({ files, folder, counterFile: undefined }, { ...record, phase: "pending", state }).close();
  };
  const identity = { chainId: record.chainId, validatorKey: record.validatorKey };
  if (given.hasNeverSigned || storeIdentityOf(files, config) !== undefined) {
    // This creates a missing store as a first start does, and so refuses where a counter file shows that the key has signed.
    return withStore(config, { files, identity }, (store) => {
      writePending(stateOfStore(store, record, given));
      writeBlocks(given, record, store);
      changeSignerMark(files, config.dataDirectory, { signerMark: record.token });
    });
  }
  if (earlier === undefined && files.list(config.dataDirectory).some((name) => name.endsWith(".log")))
    throw new CommandFailure(
      "safety",
      `${config.dataDirectory} holds a store without its file "identity"; put that back, or move the directory away`,
    );
  writePending(record.state);
  // The store is marked from its creation on. An empty one without a mark would pass for that of a key that has never signed.
  await withStore(config, { files, identity, hasRemoteSigner: true, signerMark: record.token }, () => undefined);
  if (storeIdentityOf(files, config)?.signerMark !== record.token)
    throw new CommandFailure("safety", `another process has used ${config.dataDirectory} meanwhile; stop it, and run the import again`);
}

/** The floor is the store's final view, because the store has forgotten what it signed up to there. */
function stateOfStore(store: Store, { genesis, state }: SignerRecord, { hasNeverSigned }: ImportOptions): SignerState {
  const { epoch, boundary, finalView } = positionOfStore(store, genesis.set.epoch);
  const { records, finalHead } = store.recovered;
  // An empty store may replace a lost one. The node's startup check (R16) would find that out, and a signer cannot.
  const isUnknown = finalHead === undefined && records.length === 0 && !hasNeverSigned;
  const stop = isUnknown ? state.position.stop : store.recovered.stop;
  if (records.some((record) => record.epoch > epoch))
    throw new CommandFailure(
      "safety",
      "the store has signed in an epoch whose start it lacks; run the node until it has caught up, then import",
    );
  const validators = boundary === undefined ? genesis : validatorSetContext(boundary.nextSet);
  const position = { ...state.position, store: store.id(), validators, boundary, floor: finalView, anchor: finalView, stop };
  const live = records.filter((record) => record.epoch === epoch && record.view > finalView);
  return live.reduce<SignerState>((all, record) => applyChange(all, { type: "record", record }), { position, records: [] });
}

/** RS19: the store holds the block of each vote above its final view. */
function writeBlocks(place: ImportOptions, record: SignerRecord, { recovered }: Store): void {
  const blocks = recovered.pendingBlocks.map(({ blockHash, block }): VotedBlock => {
    const { epoch, view, height } = block.header;
    return { epoch, view, height, blockHash, bytes: blockCodec.encode(block) };
  });
  const { files } = BlockFiles.open(blocksPlaceOf(place, record));
  try {
    files.save(blocks.sort((left, right) => left.epoch - right.epoch || left.view - right.view));
  } finally {
    files.close();
  }
}

function outcomeOf({ folder, configFile, counterFile }: ImportOptions, { state }: SignerRecord, signer: object): Outcome {
  const { store, stop } = state.position;
  const firstStart = counterFile === undefined ? "" : ", the first time with --accept-missing-counter";
  const lines = [
    `Moved the validator's keys and record to ${folder}, and configured ${configFile} for that signer.`,
    ...(stop === undefined ? [] : [`The record is stopped. Its store id is ${store}. ${HOW_TO_RESUME}`]),
    `Next: move the folder to the signer's host, and keep no copy here. Start \`sealstone signer run\` there${firstStart}, then the node.`,
    "Take a new backup of the node's data: it refuses those from before the import.",
    "A backup of this host may still hold the keys. Only new keys end that risk.",
  ];
  return { result: { folder, signer, store, isStopped: stop !== undefined }, text: lines.join("\n") };
}

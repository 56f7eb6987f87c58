/** RS15: `sealstone signer export`. The steps are ordered so that a crash leaves at most one side able to sign:
 *
 *    1. the store gets a new mark                        the signer signs
 *    2. the record is retired, and names that mark       neither signs; a repetition goes on with this store, and no other
 *    3. the store gets records and blocks, the node its key file and configuration
 *    4. the store loses its mark, and takes the id       the store signs; a repetition never writes to it again
 *    5. the folder loses its key file */

import { CommandFailure, usageFailure } from "../../command/failure.ts";
import { isBlockJustified, isCertificateValid } from "../../consensus/certificate_check.ts";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import { isBodyUnderRoot } from "../../engine/replica/blocks/block_flow.ts";
import type { Durable } from "../../engine/replica/interface.ts";
import { epochOf, recordsWithAnchor } from "../../engine/signer/state.ts";
import { newSignerMark } from "../../storage/files/identity_file.ts";
import type { Store } from "../../storage/interface.ts";
import { changeSignerMark } from "../../storage/signer_mark.ts";
import { decodeBlockInPlace } from "../../types/blocks/block_parts.ts";
import { bytesEqual, fromHex, toHex } from "../../types/bytes.ts";
import { View } from "../../types/ids.ts";
import type { SafetyRecord } from "../../types/votes/safety_record.ts";
import { domainOf } from "../../types/votes/signing.ts";
import { type NodeConfig, readConfig } from "../config/config.ts";
import { readBytes } from "../config/text_file.ts";
import { loadBlsBackend } from "../machine/bls_backend.ts";
import { readBlocks } from "./block_files.ts";
import { readLinkKeys, readSignerConfig } from "./config.ts";
import { editJsonFile } from "./edit_json.ts";
import { writeFileNow } from "./folder.ts";
import { positionOfStore, removeKeyFile, storeIdentityOf, validatorKeyFileBeside, withStore } from "./moving.ts";
import { blocksPlaceOf, RecordFile, type RecordPlace, readRecord, withFolderLocked } from "./record.ts";
import type { SignerRecord } from "./record_format.ts";
import { requireActive } from "./start.ts";
import type { FolderCommand, Outcome } from "./upkeep.ts";

export interface ExportOptions extends FolderCommand {
  /** Undefined: the record is only retired, which needs the counter file and so the signer's host. */
  readonly configFile: string | undefined;
  readonly acceptMissingCounter: boolean;
}

export async function exportValidator(given: ExportOptions): Promise<Outcome> {
  const { files, folder, configFile, warn } = given;
  const { keyFile, counterFile } = await readSignerConfig(folder, warn);
  // A retired record has no newer version, and may be on another host by now.
  const place = { files, folder, counterFile: readRecord(given).record.phase === "retired" ? undefined : counterFile };
  return withFolderLocked(place, async () => {
    const { record } = readRecord(place);
    if (record.phase !== "retired") requireExportable(record, folder);
    if (configFile === undefined) {
      if (record.phase === "active") {
        await requireNothingAhead(record, View.ZERO);
        retire(place, { ...given, exportMark: "" });
      }
      const next = "move the folder to the node's host, keep no copy here, and run this command there with --config";
      return { result: { folder, phase: "retired" }, text: `The signer is retired, and never signs again.\nNext: ${next}.` };
    }
    const config = await readConfig(configFile, warn);
    if (!isExported(given, { config, record })) await moveToNode({ ...given, configFile }, { place, record, config, keyFile });
    const { keyFile: nodeKeyFile } = await readConfig(configFile);
    const [kept, moved] = [files.readAll(keyFile), files.readAll(nodeKeyFile)];
    if (kept !== undefined && moved !== undefined && keyFile !== nodeKeyFile && bytesEqual(kept, moved)) removeKeyFile(given, keyFile);
    const text =
      `Moved the validator's record to ${config.dataDirectory}, and its keys to ${nodeKeyFile}. They keep the signer's passphrase.\n` +
      "Take a new backup of the node's data: it refuses those from its time with the signer.\n" +
      `Next: start the node, and delete ${folder} with every copy of it.`;
    return { result: { folder, phase: "retired", keyFile: nodeKeyFile, store: record.state.position.store }, text };
  });
}

function requireExportable(record: SignerRecord, folder: string): void {
  requireActive(record, folder);
  // R17 resumes one view above the present one, and a lost record may have covered the whole window of RS4.
  if (record.state.position.stop?.kind === "store")
    throw new CommandFailure("safety", `the record in ${folder} replaces a lost one and is stopped; run \`sealstone signer resume\` first`);
}

/** A node with local keys starts in the highest view on record (R9), and would wait there for a chain that waits for it. */
async function requireNothingAhead({ chainId, state }: SignerRecord, finalView: View): Promise<void> {
  const { anchor, validators } = state.position;
  const last = state.records.at(-1);
  if (last === undefined || last.view <= Math.max(anchor, finalView) + 1) return;
  const { admittedBy, view } = last;
  const context = { domain: domainOf(chainId, validators), validators, bls: (await loadBlsBackend()).suite };
  if (admittedBy?.ballot.view === view - 1 && isCertificateValid(admittedBy, context)) return;
  const advice = "run the signer with a sound node until the chain is past that view, then export again";
  throw new CommandFailure("safety", `a node has had view ${view} signed, and nothing proves that the chain has reached it; ${advice}`);
}

/** True if an earlier run has come as far as step 4. */
function isExported({ files }: ExportOptions, { config, record }: { readonly config: NodeConfig; readonly record: SignerRecord }): boolean {
  const identity = storeIdentityOf(files, config);
  if (record.exportMark === "" || identity === undefined || identity.signerMark !== undefined) return false;
  return config.signer === undefined && toHex(identity.signingId ?? identity.storeId) === record.state.position.store;
}

async function moveToNode(
  given: ExportOptions & { readonly configFile: string },
  parts: { readonly place: RecordPlace; readonly record: SignerRecord; readonly config: NodeConfig; readonly keyFile: string },
): Promise<void> {
  const { files, folder, configFile, warn } = given;
  const { place, record, config } = parts;
  const { dataDirectory } = config;
  const mark = storeIdentityOf(files, config)?.signerMark;
  const signerKey = toHex((await readLinkKeys(folder, warn)).publicKey);
  if (record.exportMark === "" && config.signer?.key.toLowerCase() !== signerKey)
    throw usageFailure(`configuration ${configFile} is not that of a node of the signer in ${folder}`);
  if (record.exportMark !== "" && mark !== record.exportMark)
    throw new CommandFailure("safety", `the record in ${folder} was exported to another store already, and a key signs with only one`);
  if (mark === undefined)
    throw usageFailure(`${dataDirectory} holds no store of a node with a signer; run that node until it has caught up`);
  const keys = await readBytes(parts.keyFile, "key file");
  const keyFile = config.signer === undefined ? config.keyFile : validatorKeyFileBeside(config.keyFile);
  if (!bytesEqual(files.readAll(keyFile) ?? keys, keys))
    throw usageFailure(`${keyFile} is in the way of the validator's key file; move it away`);
  const identity = { chainId: record.chainId, validatorKey: record.validatorKey };
  await withStore(config, { files, identity, hasRemoteSigner: true }, async (store) => {
    const records = await recordsFor(store, record);
    const blocks = await blocksFor(store, { place, record });
    if (record.phase === "active") await requireNothingAhead(record, positionOfStore(store, record.genesis.set.epoch).finalView);
    if (record.exportMark === "") {
      const exportMark = newSignerMark();
      changeSignerMark(files, dataDirectory, { signerMark: exportMark });
      retire(place, { ...given, exportMark });
    }
    const { stop, store: id } = record.state.position;
    const nothingElse = { finality: [], operations: [], evidence: [] };
    await store.save({ ...nothingElse, blocks, records, stop: stop === undefined ? { type: "resumed" } : { type: "stopped", stop } });
    writeFileNow(files, keyFile, keys);
    if (config.signer !== undefined) {
      removeKeyFile(given, config.keyFile);
      await editJsonFile(given, configFile, (json) => ({ keyFile: validatorKeyFileBeside(String(json.keyFile)), signer: undefined }));
    }
    changeSignerMark(files, dataDirectory, { signerMark: undefined, signingId: fromHex(id) });
  });
}

function retire(place: RecordPlace, how: { readonly exportMark: string; readonly acceptMissingCounter: boolean }): void {
  const file = RecordFile.open(place, how);
  try {
    file.replace({ phase: "retired", exportMark: how.exportMark });
  } finally {
    file.close();
  }
}

/** The records that the store needs. Throws if its node could sign in views that the record no longer shows. */
async function recordsFor(store: Store, { chainId, genesis, state }: SignerRecord): Promise<readonly SafetyRecord[]> {
  const { epoch, finalView } = positionOfStore(store, genesis.set.epoch);
  const { floor, resumedAbove, validators } = state.position;
  const needed = { epoch: Math.max(epochOf(state), resumedAbove?.epoch ?? 0), view: Math.max(floor, resumedAbove?.view ?? 0) };
  if (epoch < needed.epoch || finalView < needed.view) {
    const behind = `the store is final up to view ${finalView} of epoch ${epoch}, and needs view ${needed.view} of epoch ${needed.epoch}`;
    throw new CommandFailure("safety", `${behind}; run the node until it has caught up, then export again`);
  }
  const context = { domain: domainOf(chainId, validators), validators, bls: (await loadBlsBackend()).suite };
  const live = recordsWithAnchor(state).filter((record) => record.epoch === epoch && record.view > finalView);
  // A node trusts the certificates in its own records, and the signer has not verified this one.
  return live.map((record) =>
    record.admittedBy && !isCertificateValid(record.admittedBy, context) ? { ...record, admittedBy: undefined } : record,
  );
}

/** RS19: the blocks above the store's final view that match their hashes, and that their proposers have signed and justified. */
async function blocksFor(store: Store, from: { readonly place: RecordPlace; readonly record: SignerRecord }): Promise<Durable["blocks"]> {
  const { chainId, genesis, state } = from.record;
  const { epoch, finalView } = positionOfStore(store, genesis.set.epoch);
  const { validators, boundary } = state.position;
  const start = boundary && { height: boundary.closing.height, view: boundary.closing.view, newcomers: [] };
  const context = { domain: domainOf(chainId, validators), validators, start, bls: (await loadBlsBackend()).suite, verifyEd25519 };
  const valid = readBlocks(blocksPlaceOf(from.place, from.record)).flatMap(({ blockHash, bytes }) => {
    const block = decodeBlockInPlace(bytes);
    if (block?.header.epoch !== epoch || block.header.view <= finalView || hashHeader(block.header) !== blockHash) return [];
    return isBodyUnderRoot(block) && isBlockJustified(block, context) ? { blockHash, block } : [];
  });
  // Two leases may each have sent a block.
  return [...new Map(valid.map((each) => [each.blockHash, each])).values()];
}

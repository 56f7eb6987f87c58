/** Starts a signer from its folder. This file and what it imports are all that runs beside the keys: no libp2p, no RPC, no ledger. */

import { CommandFailure, messageOf, usageFailure } from "../../command/failure.ts";
import { createEd25519Signer, ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import type { VotedBlock } from "../../engine/signer/interface.ts";
import { createSignerMachine } from "../../engine/signer/signer.ts";
import type { Files } from "../../storage/files/files.ts";
import { assert } from "../../types/assert.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import type { ChainId } from "../../types/ids.ts";
import { readKeyFile } from "../config/key_store.ts";
import type { Passphrase } from "../config/passphrase.ts";
import { loadBlsBackend } from "../machine/bls_backend.ts";
import { BlockFiles } from "./block_files.ts";
import { parseHostPort } from "./channel.ts";
import { readLinkKeys, type SignerConfig } from "./config.ts";
import { blocksPlaceOf, lockFolder, RecordFile, readRecord } from "./record.ts";
import type { SignerRecord } from "./record_format.ts";
import { type SignerLog, type SignerServer, type SignerWrite, serveSigner } from "./server.ts";

export interface StartOptions {
  readonly files: Files;
  readonly folder: string;
  readonly config: SignerConfig;
  readonly passphrase: string | Passphrase;
  readonly acceptMissingCounter: boolean;
  /** Parses a blob's announcement, and returns what its receipt signs. */
  readonly blobBytesOf?: ((chainId: ChainId, announcement: Uint8Array) => Uint8Array | undefined) | undefined;
  readonly log: SignerLog;
}

/** Rejects with CommandFailure if the folder must not sign (RS5, RS15). `close` also releases the folder. */
export async function startSigner(options: StartOptions): Promise<SignerServer> {
  const { files, folder, config } = options;
  const place = { files, folder, counterFile: config.counterFile };
  const unlock = lockFolder(place);
  const opened: { close(): void }[] = [];
  const release = (): void => {
    for (const each of opened.splice(0)) each.close();
    unlock();
  };
  try {
    requireActive(readRecord(place).record, folder);
    if (config.nodes.length === 0)
      throw usageFailure(`the signer in ${folder} has no node yet; add one with \`sealstone signer add-node\``);
    const server = await serve(options, () => {
      const file = RecordFile.open(place, options);
      opened.push(file);
      const { files: blockFiles, blocks } = BlockFiles.open(blocksPlaceOf(place, file.record));
      opened.push(blockFiles);
      return { file, blockFiles, blocks };
    });
    return {
      ...server,
      close() {
        server.close();
        release();
      },
    };
  } catch (error) {
    release();
    throw error;
  }
}

export function requireActive({ phase }: SignerRecord, folder: string): void {
  if (phase === "pending")
    throw new CommandFailure(
      "safety",
      `the import into ${folder} is not finished; run \`sealstone signer import\` again on the node's host`,
    );
  if (phase === "retired")
    throw new CommandFailure(
      "safety",
      `the record in ${folder} was exported, and never signs again; \`sealstone signer import\` makes a new folder`,
    );
}

interface OpenedRecord {
  readonly file: RecordFile;
  readonly blockFiles: BlockFiles;
  readonly blocks: readonly VotedBlock[];
}

/** The record is opened last, so that a wrong passphrase changes nothing. */
async function serve(
  { folder, config, passphrase, blobBytesOf, log }: StartOptions,
  openRecord: () => OpenedRecord,
): Promise<SignerServer> {
  const warn = (message: string): void => log("warn", message);
  const linkKeys = await readLinkKeys(folder, warn);
  const keys = await readKeyFile(config.keyFile, passphrase, warn);
  const { suite: bls, warning } = await loadBlsBackend();
  if (warning !== undefined) warn(warning);
  const own = { ed25519PublicKey: toHex(ed25519PublicKeyOf(keys.ed25519Seed)), blsPublicKey: bls.publicKeyOf(keys.blsSecretKey) };
  const { file, blockFiles, blocks } = openRecord();
  const { chainId, genesis, state, validatorKey } = file.record;
  if (validatorKey !== own.ed25519PublicKey)
    throw new CommandFailure(
      "safety",
      `the record in ${folder} is that of key ${validatorKey}, and ${config.keyFile} holds another; put the right key file there`,
    );
  if (config.counterFile === undefined) warn('signer.json names no "counterFile", so an old copy of this folder would go unnoticed');
  if (!config.requireProofs) warn(WITHOUT_PROOFS);
  if (state.position.stop !== undefined) warn(STOPPED);
  const machine = createSignerMachine({
    chainId,
    genesis,
    own,
    bls,
    signEd25519: createEd25519Signer(keys.ed25519Seed),
    signBls: (message) => bls.sign(keys.blsSecretKey, message),
    blobBytesOf: (announcement) => blobBytesOf?.(chainId, announcement),
    nodes: config.nodes.map(({ name }) => name),
    leaseMs: config.leaseMs,
    requiresProofs: config.requireProofs,
    refusesFastVotes: !config.fastVotes,
    wallMs: Date.now,
    state,
    blocks,
  });
  const address = parseHostPort(config.listen);
  assert(address !== undefined, "the configuration has checked the address");
  const nodes = config.nodes.map(({ name, key }) => ({ name, key: fromHex(key) }));
  const save = saverOf({ file, blockFiles }, { folder, log });
  return serveSigner({ ...address, chainId, own: linkKeys, nodes, machine, log, save });
}

function saverOf({ file, blockFiles }: Omit<OpenedRecord, "blocks">, { folder, log }: Pick<StartOptions, "folder" | "log">) {
  return ({ blocks, changes, droppedBlocks }: SignerWrite): void => {
    const before = file.record.state.position.stop;
    try {
      // RS19: in this order, no crash leaves a recorded vote without its block.
      blockFiles.save(blocks);
      if (changes.length > 0) file.save(changes);
      blockFiles.drop(droppedBlocks);
    } catch (cause) {
      const advice = "nothing more is signed; check the disk, then start the signer again";
      throw new CommandFailure("environment", `the record in ${folder} cannot be written (${messageOf(cause)}); ${advice}`, { cause });
    }
    const { stop } = file.record.state.position;
    if (before === undefined && stop !== undefined) log("warn", STOPPED, { stop });
    if (before !== undefined && stop === undefined) log("info", "signs again: this epoch newly names its store id");
  };
}

const STOPPED = "signs no votes or proposals until `sealstone signer resume`, or until `sealstone validator rotate` names its store id";
const WITHOUT_PROOFS =
  'a faulty node could block this validator for good; set "requireProofs": true in signer.json once its nodes run this release';

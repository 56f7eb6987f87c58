/** The signer's folder: its configuration `signer.json`, and the key of its connections. */

import { join } from "node:path";
import * as z from "zod";
import { usageFailure } from "../../command/failure.ts";
import { NOISE_KEY_BYTES, type NoiseKeyPair, noiseKeyPairOf } from "../../crypto/noise.ts";
import { tryFromHex } from "../../types/bytes.ts";
import { SIGNER_LEASE_MS } from "../../types/signer/messages.ts";
import { resolveConfigPath } from "../config/config_path.ts";
import { readJsonFile, type Warn } from "../config/json_file.ts";
import { requirePrivate } from "../config/key_store.ts";
import { readTextFile } from "../config/text_file.ts";
import { parseHostPort } from "./channel.ts";

export const SIGNER_FILES = { config: "signer.json", genesis: "genesis.json", keys: "validator.key", link: "link.key" } as const;
export const SIGNER_NODES_MAX = 2;
export const NODE_NAME = /^[A-Za-z0-9][\w.-]{0,31}$/;
export const NODE_NAME_RULE = 'must be 1 to 32 letters, digits, "_", "." or "-", and begin with a letter or digit';
export const HOST_PORT_RULE = 'must be a host and a port, such as "10.0.0.5:4100" or "[::1]:4100"';

const text = (error: string, isValid: (value: string) => boolean) => z.string({ error }).refine(isValid, { error });
const path = text("must be a path", (value) => value !== "");
const flag = z.boolean({ error: "must be true or false" });
const leaseError = { error: "must be a whole number from 1000 to 60000" };

const node = z.strictObject({
  name: text(NODE_NAME_RULE, (name) => NODE_NAME.test(name)),
  key: text("must be 64 hex digits, as `sealstone signer add-node` writes them", (key) => /^[0-9a-f]{64}$/i.test(key)).toLowerCase(),
});

const signerSchema = z.strictObject({
  genesis: path,
  keyFile: path,
  passphraseEnv: text("must be the name of an environment variable", (name) => /^[A-Za-z_]\w*$/.test(name)).default("SEALSTONE_PASSPHRASE"),
  listen: text(HOST_PORT_RULE, (address) => parseHostPort(address) !== undefined),
  counterFile: path.optional(),
  leaseMs: z.int(leaseError).min(1_000, leaseError).max(60_000, leaseError).default(SIGNER_LEASE_MS),
  requireProofs: flag.default(false),
  fastVotes: flag.default(true),
  nodes: z
    .array(node, { error: 'must be a list of { "name", "key" }' })
    .max(SIGNER_NODES_MAX, { error: "must list at most two nodes: the active one and its standby" })
    .refine(([first, second]) => second === undefined || (first?.name !== second.name && first?.key !== second.key), {
      error: "must not have one name or key twice",
    }),
});

export type SignerConfigFile = z.input<typeof signerSchema>;
/** With absolute paths. */
export type SignerConfig = z.output<typeof signerSchema>;

/** Throws CommandFailure "usage" that names every mistake. */
export async function readSignerConfig(folder: string, warn?: Warn): Promise<SignerConfig> {
  const file = join(folder, SIGNER_FILES.config);
  const parsed = await readJsonFile(file, "signer's configuration", signerSchema, warn);
  const pathOf = (key: string, given: string): string => resolveConfigPath(given, { file, key, warn });
  return {
    ...parsed,
    genesis: pathOf("genesis", parsed.genesis),
    keyFile: pathOf("keyFile", parsed.keyFile),
    counterFile: parsed.counterFile && pathOf("counterFile", parsed.counterFile),
  };
}

/** RS7: the signer's static key. */
export async function readLinkKeys(folder: string, warn?: Warn): Promise<NoiseKeyPair> {
  const file = join(folder, SIGNER_FILES.link);
  const secret = tryFromHex((await readTextFile(file, "signer's link key")).trim().toLowerCase());
  await requirePrivate(file, warn);
  if (secret?.length !== NOISE_KEY_BYTES) throw usageFailure(`${file} is damaged: it must hold 64 hex digits; restore it from your backup`);
  return noiseKeyPairOf(secret);
}

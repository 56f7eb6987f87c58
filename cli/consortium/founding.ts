/** The files of a consortium (OG6): each organisation's keys, the file that founds it, and the configuration of each member's node. */

import { randomBytes } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import * as z from "zod";
import { usageFailure } from "../../command/failure.ts";
import { isLoopback } from "../../command/hosts.ts";
import type { RevisionChoice } from "../../command/revision_option.ts";
import { candidateOf } from "../../command/sdk/consortium.ts";
import { warn } from "../../command/sdk/outcome.ts";
import { signEd25519, verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { KEY_FILE_COST_DEFAULT, KEY_FILE_COST_MIN } from "../../crypto/key_file.ts";
import { isConsortium } from "../../crypto/planned_consortium.ts";
import { revisionOf } from "../../crypto/planned_revision.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { whyNoAddress } from "../../modules/members/commands/hints.ts";
import { HISTORY_GB_DEFAULT } from "../../node/config/config.ts";
import {
  chainName,
  genesisFileSchema,
  genesisOfJson,
  genesisToFile,
  genesisToJson,
  type ValidatorJson,
  validatorSchema,
} from "../../node/config/genesis_file.ts";
import { genesisTemplateSchema } from "../../node/config/genesis_template.ts";
import { describeIssues, readJsonFile } from "../../node/config/json_file.ts";
import { keyFileText, newKeys, readKeyFile } from "../../node/config/key_store.ts";
import { encodeModules, strict } from "../../node/config/named_modules.ts";
import type { Passphrase } from "../../node/config/passphrase.ts";
import { NO_NAMES } from "../../node/config/plan_names.ts";
import { readTextFileSync } from "../../node/config/text_file.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { agreedCodeIn, codeOf } from "../../node/modules/application_code.ts";
import { loadApplication } from "../../node/modules/application_file.ts";
import { createGenesis, publicPartOf } from "../../node/operator/new_genesis.ts";
import { describeOlderRevision, genesisModulesOf } from "../../node/operator/revision_text.ts";
import { peerIdOfSeed } from "../../p2p/transport/peer_id.ts";
import { writeFiles } from "../../testnet/export/deployment.ts";
import { jsonText } from "../../testnet/export/parts.ts";
import { asciiBytes, concatBytes, fromHex, toHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import { CONSORTIUM_MEMBERS, consortium, withoutMoney } from "../../types/modules/consortium.ts";
import type { Values } from "../../types/modules/declaration.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import { TAGS } from "../../types/votes/signing.ts";
import { foundingModulesOf } from "../founding_modules.ts";

export interface FoundingOptions {
  readonly application: string;
  /** As JSON. */
  readonly parameters?: unknown;
  readonly name?: string | undefined;
  readonly sealed?: boolean | undefined;
}

/** What founds the consortium. It holds no secret. `addresses` are the founders', in the order of the genesis. */
export interface Charter {
  readonly genesis: Genesis;
  readonly addresses: readonly string[];
  /** Each founder's signature of its address, in hex. */
  readonly signatures: readonly string[];
}

export const RPC_PORT_DEFAULT = 8080;
const PEER_PORT_DEFAULT = 4001;
const LOCAL_MEMBERS = 4;
/** E15: a set of one or two can never grow. */
const FOUNDERS_MIN = 3;
/** That of the first release with consortia. */
const FIRST_REVISION = 5;

const CHANGED =
  "not joined: the file has other rules than `sealstone consortium found` writes. It was edited, or written by another release; have it made again";

const address = z.string().refine((text) => text !== "" && whyNoAddress(text) === undefined, { error: "must be a node's address" });
const signature = z.string().regex(/^[0-9a-f]{128}$/, { error: "must be 128 hex digits" });
const memberSchema = strict({ address, signature, keys: validatorSchema });
const charterSchema = strict({ genesis: genesisFileSchema, addresses: z.array(address), signatures: z.array(signature) });

const addressSigningBytes = (text: string): Uint8Array => concatBytes([TAGS.founderAddress, asciiBytes(text)]);

/** Writes `keys.json`, and `member.json` for the others. Returns the member's id. */
export async function writeMemberKeys(
  directory: string,
  {
    passphrase,
    cost = KEY_FILE_COST_DEFAULT,
    ...given
  }: { readonly address: string; readonly passphrase: string | Passphrase; readonly cost?: number },
): Promise<string> {
  const keys = newKeys((await loadBlsBackend()).suite);
  // OG9: closed nodes know a member by this id while it is no validator.
  const own = `${given.address}/p2p/${peerIdOfSeed(keys.nodeSeed)}`;
  const mistake = /\/tcp\/\d+$/.test(given.address) ? whyNoAddress(own) : `"${given.address}" is not like /dns/node.example/tcp/4001`;
  if (mistake !== undefined) throw usageFailure(`--address: ${mistake}`);
  const member = {
    address: own,
    signature: toHex(signEd25519(keys.ed25519Seed, addressSigningBytes(own))),
    keys: await publicPartOf(keys, 1),
  };
  writeNew(directory, [
    { path: "keys.json", text: await keyFileText(keys, passphrase, { cost }), isSecret: true },
    { path: "member.json", text: jsonText(member) },
  ]);
  return member.keys.ed25519PublicKey;
}

/** Throws CommandFailure "usage". */
export async function foundConsortium(memberFiles: readonly string[], options: FoundingOptions): Promise<Charter> {
  const { application: applicationFile, parameters = {}, name = "consortium", sealed = false } = options;
  const [nameError] = chainName.safeParse(name).error?.issues ?? [];
  if (nameError !== undefined) throw usageFailure(`--name ${nameError.message}`);
  const members = await Promise.all(memberFiles.map((file) => readJsonFile(file, "member", memberSchema, warn)));
  const repeated = members.findIndex(
    ({ keys }, at) => members.findIndex((each) => each.keys.ed25519PublicKey === keys.ed25519PublicKey) < at,
  );
  if (repeated >= 0) throw usageFailure(`${memberFiles[repeated]} has the keys of an earlier file; each organisation makes its own`);
  if (members.length < FOUNDERS_MIN)
    throw usageFailure(`a consortium needs ${FOUNDERS_MIN} founders, since fewer could never admit a member; four tolerate a failure`);
  const application = await loadApplication(applicationFile);
  const { api } = application;
  if (api.id === consortium.id || api.name === consortium.name)
    throw usageFailure(`a consortium needs the module id ${consortium.id} and the name "${consortium.name}"; give your application others`);
  const { planned, mistakes } = encodeModules([{ name: api.name, parameters }], { modules: [{ api }], names: NO_NAMES });
  const issues = mistakes.map(({ path, message }) => ({ path: path.slice(2), message }));
  if (issues.length > 0) throw usageFailure(`--parameters of ${api.name}, a JSON object:\n${describeIssues({ issues }).join("\n")}`);
  const genesis = await genesisOf({
    name,
    sealed,
    founders: members.map(({ keys }) => keys),
    applicationFile,
    planned,
    timeMs: Date.now(),
  });
  const charter = { genesis, addresses: members.map((member) => member.address), signatures: members.map((member) => member.signature) };
  const edited = unsignedAddressIn(charter);
  if (edited >= 0)
    throw usageFailure(`${memberFiles[edited]} was edited: its keys have not signed its address; ask its organisation for the original`);
  return charter;
}

/** OG6: the chain id does not cover the addresses, and the peer id in each lets a node read the chain (OG9). Returns the index of the first
 *  founder that has not signed its address, or -1. */
function unsignedAddressIn({ genesis, addresses, signatures }: Charter): number {
  return genesis.validators.findIndex(({ ed25519PublicKey }, index) => {
    const [text, signed] = [addresses[index], signatures[index]];
    return (
      text === undefined || signed === undefined || !verifyEd25519(fromHex(ed25519PublicKey), addressSigningBytes(text), fromHex(signed))
    );
  });
}

/** OG6: whoever founds could give itself more weight, or change a rule, and all would still see one chain id. So a founder makes the genesis
 *  again, from its own file of the application. Returns the application's parameters. Throws CommandFailure "usage". */
export async function verifyCharter({ genesis }: Charter, applicationFile: string): Promise<Values> {
  const application = await loadApplication(applicationFile);
  const { api } = application;
  const entries = genesis.plan?.modules ?? [];
  const [own, agreed] = [codeOf(application).applicationHash, agreedCodeIn(entries)?.applicationHash];
  if (own !== agreed) throw usageFailure(`not joined: the consortium is for a file with the SHA-256 ${agreed}, and yours has ${own}`);
  const bytes = entries.find(({ id }) => id === api.id)?.parameters;
  const parameters = bytes?.length === api.parameters.bytes ? api.parameters.decode(bytes, 0) : undefined;
  if (parameters === undefined) throw usageFailure(CHANGED);
  const revision = revisionOf(genesis);
  if (revision < FIRST_REVISION || revision > LATEST_REVISION) throw usageFailure(CHANGED);
  const expected = await genesisOf({
    revision,
    name: genesis.name,
    sealed: genesis.parameters.sealingSuite !== SEALING_SUITES.none,
    founders: genesisToJson(genesis).validators,
    applicationFile,
    planned: [plannedModuleOf(api, parameters)],
    timeMs: genesis.timeMs,
  });
  if (!isDeepStrictEqual(genesisToJson(expected), genesisToJson(genesis))) throw usageFailure(CHANGED);
  const older = describeOlderRevision(revision, genesisModulesOf(genesis, [{ api: consortium }]));
  if (older !== undefined) warn(`The consortium ${older}`);
  return parameters;
}

interface Terms extends RevisionChoice {
  readonly name: string;
  readonly sealed: boolean;
  readonly founders: readonly ValidatorJson[];
  readonly applicationFile: string;
  /** The application with its parameters. */
  readonly planned: readonly PlannedModule[];
  readonly timeMs: number;
}

async function genesisOf({ name, sealed, founders, applicationFile, planned, timeMs, revision }: Terms): Promise<Genesis> {
  const application = await loadApplication(applicationFile);
  const sealingSuite = sealed ? SEALING_SUITES.tdh2Ristretto255 : SEALING_SUITES.none;
  const { modules: _, ...plain } = genesisTemplateSchema.parse({ timeMs, parameters: { sealingSuite } });
  const modules = [plannedModuleOf(consortium, codeOf(application)), ...planned].sort((left, right) => left.id - right.id);
  const plan = { name: application.api.name, sequence: 0, height: 0, modules };
  const genesis = await createGenesis({
    name,
    template: withoutMoney({ ...plain, members: CONSORTIUM_MEMBERS, plan }),
    validators: founders.map((keys) => ({ ...keys, weight: 1 })),
    modules: await foundingModulesOf(undefined, applicationFile, []),
    applicationFile,
    revision,
  });
  return { ...genesis, private: true };
}

export const charterText = ({ genesis, addresses, signatures }: Charter): string =>
  jsonText({ addresses, signatures, genesis: genesisToFile(genesis) });

export async function readCharter(path: string): Promise<Charter> {
  const { addresses, signatures, genesis: json } = await readJsonFile(path, "consortium", charterSchema, warn);
  const genesis = genesisOfJson(json, path);
  if (!isConsortium(genesis) || addresses.length !== genesis.validators.length)
    throw usageFailure(`${path} was not written by \`sealstone consortium found\`, or has been changed since`);
  const edited = unsignedAddressIn({ genesis, addresses, signatures });
  if (edited >= 0)
    throw usageFailure(`${path} was edited: its founder has not signed the address ${addresses[edited]}; have the file made again`);
  // The chain id does not cover this mark, so whoever passes the file on could remove it.
  return { genesis: { ...genesis, private: true }, addresses, signatures };
}

/** The organisation's place among the founders, or -1. Throws CommandFailure "usage" if the charter has other keys for it. */
export async function founderIndexOf(directory: string, { genesis }: Pick<Charter, "genesis">): Promise<number> {
  const own = await readMemberFile(directory);
  const founders = genesisToJson(genesis).validators;
  const index = founders.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === own.keys.ed25519PublicKey);
  if (index >= 0 && !isDeepStrictEqual(founders[index], own.keys))
    throw usageFailure("not joined: the file names you with other keys than your member.json; have it made again");
  return index;
}

const readMemberFile = (directory: string) => readJsonFile(join(directory, "member.json"), "member", memberSchema, warn);

/** Writes `genesis.json` and `config.json` beside the member's keys, and `request.json` unless it is a founder. Only that needs the
 *  passphrase. */
export async function writeMemberConfig(
  directory: string,
  { genesis, addresses }: Charter,
  { rpcPort, passphrase }: { readonly rpcPort: number; readonly passphrase: () => Promise<string | Passphrase> },
): Promise<void> {
  const [own, index] = [await readMemberFile(directory), await founderIndexOf(directory, { genesis })];
  const config = {
    genesis: "genesis.json",
    keyFile: "keys.json",
    dataDirectory: "data",
    listen: [listenAddressOf(own.address)],
    peers: addresses.flatMap((each, validator) => (validator === index ? [] : { validator, addresses: [each] })),
    rpc: { port: rpcPort },
    history: HISTORY_GB_DEFAULT,
  };
  const files = [
    { path: "genesis.json", text: jsonText(genesisToFile(genesis)) },
    { path: "config.json", text: jsonText(config) },
  ];
  if (index < 0) {
    const keys = await readKeyFile(join(directory, "keys.json"), await passphrase(), warn);
    const { bytes } = await candidateOf(keys, { chainId: chainIdOf(genesis), address: own.address });
    files.push({ path: "request.json", text: jsonText({ request: toHex(bytes) }) });
  }
  writeNew(directory, files);
}

/** Four members on this machine, in the folders `member0` to `member3`. Each has its passphrase in a file. */
export async function writeLocalConsortium(
  directory: string,
  options: FoundingOptions & { readonly port?: number | undefined },
): Promise<Charter> {
  const { port } = options;
  // A mistake in the application or its parameters must leave nothing behind, so the keys wait in a folder of their own.
  const scratch = mkdtempSync(join(tmpdir(), "sealstone-consortium-"));
  try {
    const staged = Array.from({ length: LOCAL_MEMBERS }, (_, index) => join(scratch, `member${index}`));
    for (const [index, folder] of staged.entries()) {
      const passphrase = toHex(randomBytes(32));
      // A random passphrase needs no stretching.
      await writeMemberKeys(folder, {
        address: `/ip4/127.0.0.1/tcp/${(port ?? PEER_PORT_DEFAULT) + index}`,
        passphrase,
        cost: KEY_FILE_COST_MIN,
      });
      writeNew(folder, [{ path: "passphrase", text: `${passphrase}\n`, isSecret: true }]);
    }
    const charter = await foundConsortium(
      staged.map((folder) => join(folder, "member.json")),
      options,
    );
    for (const [index, folder] of staged.entries()) {
      const rpcPort = (port === undefined ? RPC_PORT_DEFAULT : port + LOCAL_MEMBERS) + index;
      await writeMemberConfig(folder, charter, { rpcPort, passphrase: async () => "" });
    }
    const files = staged.flatMap((folder, index) =>
      readdirSync(folder).map((name) => ({
        path: `member${index}/${name}`,
        text: readTextFileSync(join(folder, name), "file"),
        ...(["keys.json", "passphrase"].includes(name) && { isSecret: true as const }),
      })),
    );
    writeNew(directory, [...files, { path: "consortium.json", text: charterText(charter) }]);
    return charter;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** A node that is reached at a name or through NAT cannot bind that address. */
function listenAddressOf(own: string): string {
  const [, family, host = "", , port] = own.split("/");
  const isIpv6 = family === "ip6" || family === "dns6";
  const isLocal = family?.startsWith("ip") === true && isLoopback(host);
  return `/${isIpv6 ? "ip6" : "ip4"}/${isLocal ? host : isIpv6 ? "::" : "0.0.0.0"}/tcp/${port}`;
}

/** Writes all files or none. */
function writeNew(directory: string, files: Parameters<typeof writeFiles>[1]): void {
  const present = files.find(({ path }) => existsSync(join(directory, path)));
  if (present !== undefined) throw usageFailure(`${join(directory, present.path)} exists, and is never replaced; choose another folder`);
  writeFiles(directory, files, 0o700);
}

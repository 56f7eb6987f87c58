/** `sealstone validator register`, `rotate`, `leave`, `approve`, `address`, `owner`, `accept`, `bond`, `unbond` and `status`, on a chain whose validator
 *  set can change (E13). The validator's configuration names its keys and its node. A request without keys needs only `--owner` and `--node`, so the owner's key
 *  can stay on another machine. */

import { existsSync } from "node:fs";
import process from "node:process";
import { type Account, withRandomSignatures } from "../../../client/keys.ts";
import { CommandFailure, EXIT_CODES, usageFailure } from "../../../command/failure.ts";
import {
  asksForHelp,
  helpOf,
  JSON_OPTION,
  type OptionTable,
  readOptionsAndWords,
  required,
  TEXT_OPTION,
} from "../../../command/options.ts";
import { chooseFormat, type JsonChoice, printResult } from "../../../command/result.ts";
import { accountOfKeys, nextEnvelope, readAccount } from "../../../command/sdk/account.ts";
import { advisedOffer, risingOffers } from "../../../command/sdk/fee_offer.ts";
import { answered, baseUrlOf, nameOf, requestJson, rpcOf } from "../../../command/sdk/node_option.ts";
import { exitCodeOfStatus, poll, submitAndReport, warn } from "../../../command/sdk/outcome.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { hashTransaction } from "../../../crypto/hashes.ts";
import type { ValidatorKeys } from "../../../crypto/key_file.ts";
import { isConsortium } from "../../../crypto/planned_consortium.ts";
import { type NodeConfig, PASSPHRASE_ENV, readConfig } from "../../../node/config/config.ts";
import { readKeyFile } from "../../../node/config/key_store.ts";
import { readPassphrase } from "../../../node/config/passphrase.ts";
import { readTextFile } from "../../../node/config/text_file.ts";
import { loadBlsBackend } from "../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../node/machine/sealing_backend.ts";
import { sealingPublicKeyOf } from "../../../node/machine/sealing_setup.ts";
import { TRANSACTION_KINDS } from "../../../types/application.ts";
import { toHex } from "../../../types/bytes.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { type AccountId, type ChainId, parseHash, type StoreId } from "../../../types/ids.ts";
import {
  type KeyChange,
  keyProofBytes,
  type MemberOperation,
  memberRequestSigningBytes,
  signedMemberRequestCodec,
} from "../../../types/members/member_request.ts";
import { changesOf, LATEST_REVISION } from "../../../types/revisions.ts";
import { MEMBER_CODE_DESCRIPTIONS } from "../codes.ts";
import {
  type Members,
  memberNamed,
  memberOf,
  membersSchema,
  whoGoes,
  whyNeeded,
  whyNoAddress,
  whyNoOffer,
  whyNoOwner,
  whyNoSender,
  whyNoUnbond,
  whyRotationIsVain,
} from "./hints.ts";
import { describeMembers } from "./status_text.ts";
import { awaitTakeover, TAKEOVER_POLLING } from "./takeover.ts";

type MemberCommand = MemberOperation["type"] | "status" | "accept";
type KeysIn = (file: string) => Promise<ValidatorKeys>;

const OPTIONS = {
  config: {
    type: "string",
    value: "FILE",
    about: "the validator's configuration, which names its keys and its node; with --node and --owner, only register and rotate need it",
  },
  "passphrase-file": {
    type: "string",
    value: "FILE",
    about: "a file with the key file's passphrase (default: the environment variable SEALSTONE_PASSPHRASE, or the configured one)",
  },
  "key-file": {
    type: "string",
    value: "FILE",
    about: "the validator's key file (default: the configured one); with a remote signer, validator.key in the signer's folder",
  },
  owner: {
    type: "string",
    value: "FILE",
    about: "the seed or key file of the account that owns the validator and pays the fee (default: the validator's own key)",
  },
  node: { type: "string", value: "URL", about: "the node to ask (default: the one in the configuration)" },
  expel: { type: "boolean", about: "for approve: vote to remove the member instead" },
  json: JSON_OPTION,
  text: TEXT_OPTION,
} as const satisfies OptionTable;

const HELP = helpOf(OPTIONS, {
  usage: "sealstone validator status|register|rotate|leave|approve|address|owner|accept|bond|unbond --config FILE [options]",
  about: "Show or change the validator set of a chain with members.",
  examples: [
    "sealstone validator register /ip4/10.0.0.5/tcp/4001 --config v4/config.json",
    "sealstone validator approve MEMBER --config v0/config.json",
    "sealstone validator leave --owner owner.seed --node http://10.0.0.1:8080",
  ],
  notes: `Commands:
  status              list the active validators, candidates and approvals
  register [ADDRESS]  apply to join, with the address at which peers reach this node
  approve MEMBER      vote to admit a candidate; the first digits of its id are enough
  rotate              sign with this node's keys and data directory from the next epoch, for example after a lost disk
  leave               leave the validator set
  address ADDRESS     publish another address
  owner ACCOUNT       offer the member and its bond to another account; the present owner's account withdraws the offer
  accept              become the owner of the member that is offered to the account of --owner
  bond AMOUNT         add to the bond, in the smallest unit of the fee asset
  unbond AMOUNT       withdraw from the bond`,
});

const WORDLESS: readonly MemberCommand[] = ["status", "rotate", "leave", "accept"];
const NO_ADDRESS =
  "without an ADDRESS the others cannot dial this member, and it may miss its turns; give one with `sealstone validator address`";
const NOT_ACCEPTED = "the present owner controls the member until the new one runs `sealstone validator accept --owner FILE`";
const UNFINISHED = { not: "not done", again: "look at `validator status` before you ask again" };
/** A node that is a few blocks behind catches up within this time. */
const CATCH_UP_POLLING = { countMax: 20, pauseMs: 250 };

export async function runMemberCommand([name, ...rest]: readonly string[]): Promise<number> {
  const command = name as MemberCommand;
  if (asksForHelp(rest)) {
    process.stdout.write(`${HELP}\n`);
    return EXIT_CODES.ok;
  }
  const { values, words } = readOptionsAndWords(rest, OPTIONS);
  chooseFormat(values);
  const surplus = words[WORDLESS.includes(command) ? 0 : 1];
  if (surplus !== undefined) throw usageFailure(`"${nameOf(surplus)}" is a word too many for ${command}; --help has examples`);
  if (values.expel === true && command !== "approve") throw usageFailure("--expel belongs to approve");
  const configOf = () => readConfig(required(values.config, "--config FILE"), warn);
  const config = values.config === undefined && values.node !== undefined ? undefined : await configOf();
  const node = baseUrlOf(values.node ?? `http://${config?.rpc.host}:${config?.rpc.port}`);
  if (command === "status") {
    const json = await requestMembers(node);
    printResult(json, { json: values.json, text: describeMembers(json) });
    return EXIT_CODES.ok;
  }
  const members = await readMembers(node);
  const keysIn: KeysIn = async (file) =>
    readKeyFile(file, await readPassphrase(config?.passphraseEnv ?? PASSPHRASE_ENV, values["passphrase-file"]), warn);
  let keys: ValidatorKeys | undefined;
  const ownKeys = async (): Promise<ValidatorKeys> =>
    (keys ??= await keysIn(values["key-file"] ?? keyFileIn(config ?? (await configOf()))));
  const owner = values.owner === undefined ? accountOfKeys(await ownKeys()) : await ownerIn(values.owner, keysIn);
  const { chainId, genesis } = answered(await rpcOf({ node }).genesis(), { node });
  if (isConsortium(genesis)) refuseIf(whyNotInConsortium(command, memberOf(owner.id, members) !== undefined));
  const operation = await operationOf(command, { words, members, ownKeys, keysIn, owner, chainId, isExpulsion: values.expel === true });
  const code = await send(operation, { node, owner, members, chainId, genesis, json: values.json });
  if (code !== EXIT_CODES.ok || command !== "rotate" || !isConsortium(genesis)) return code;
  return awaitTakeover({ owner: owner.id, before: members, ask: () => readMembers(node) }, TAKEOVER_POLLING);
}

/** RS1: a signer signs no request of a member, so the operator does that with the key file, on the signer's host. */
function keyFileIn({ keyFile, signer }: NodeConfig): string {
  if (signer === undefined) return keyFile;
  throw usageFailure(
    "this node has a remote signer, and no keys to sign with; run this on the signer's host, with --key-file FOLDER/validator.key and --node URL",
  );
}

/** OG3: a consortium has commands of its own for what needs a new account. */
function whyNotInConsortium(command: MemberCommand, isOwner: boolean): string | undefined {
  if (command === "bond" || command === "unbond") return "a consortium admits by vote: see `sealstone consortium --help`";
  if (command === "owner" || command === "accept") return "in a consortium, use `sealstone consortium change-owner`";
  return command === "register" && !isOwner ? "to join a consortium, use `sealstone consortium join`" : undefined;
}

function refuseIf(reason: string | undefined): void {
  if (reason !== undefined) throw usageFailure(reason);
}

async function requestMembers(node: string): Promise<unknown> {
  const advice = "start the node of this configuration first, or name another with --node";
  const { httpStatus, json } = await requestJson(node, { path: "members", advice });
  const answer = json as { readonly error?: { readonly message: string } };
  if (httpStatus >= 300) throw usageFailure(`${nameOf(node)}: ${answer.error?.message ?? httpStatus}`);
  return answer;
}

async function readMembers(node: string): Promise<Members> {
  const json = await requestMembers(node);
  const members = membersSchema.read(json);
  if (members !== undefined) return members;
  throw new CommandFailure("environment", `${nameOf(node)} sent no list of members (${membersSchema.explain(json)})`);
}

/** Members of genesis are owned by the accounts of their first keys. */
async function ownerIn(file: string, keysIn: KeysIn): Promise<Account> {
  const isKeyFile = (await readTextFile(file, "owner")).includes("{");
  return isKeyFile ? accountOfKeys(await keysIn(file)) : readAccount(file);
}

interface Request {
  readonly words: readonly string[];
  readonly members: Members;
  readonly ownKeys: () => Promise<ValidatorKeys>;
  readonly keysIn: KeysIn;
  readonly owner: Account;
  readonly chainId: ChainId;
  readonly isExpulsion: boolean;
}

async function operationOf(command: Exclude<MemberCommand, "status">, request: Request): Promise<MemberOperation> {
  const [word] = request.words;
  switch (command) {
    case "leave":
      return { type: "leave" };
    case "address":
      return { type: "address", address: addressNamed(required(word, "an ADDRESS")) };
    case "owner":
      return { type: "owner", owner: await accountNamed(required(word, "an ACCOUNT"), request.keysIn) };
    case "accept":
      refuseIf(whyNoOffer(request.owner.id, request.members));
      return { type: "owner", owner: request.owner.id };
    case "bond":
    case "unbond":
      return { type: command, amount: amountNamed(required(word, "an AMOUNT")) };
    case "approve":
      return { type: "approve", member: memberNamed(required(word, "a MEMBER"), request.members), isExpulsion: request.isExpulsion };
    case "register": {
      // A member that only revokes its `leave` keeps its address.
      const known = request.members.members.find(({ owner }) => owner === request.owner.id)?.address ?? "";
      return { type: "register", address: word === undefined ? known : addressNamed(word), ...(await changeOf(request)) };
    }
    case "rotate":
      return { type: "rotate", ...(await changeOf(request)) };
  }
}

/** An account's id, or its seed or key file, which also shows that somebody has the key. */
async function accountNamed(word: string, keysIn: KeysIn): Promise<AccountId> {
  const account = parseHash<AccountId>(word.toLowerCase());
  if (account !== undefined) return account;
  if (existsSync(word)) return (await ownerIn(word, keysIn)).id;
  throw usageFailure(`an ACCOUNT is 64 hex digits, or the name of its seed file, not "${word}"`);
}

function amountNamed(word: string): bigint {
  if (/^[1-9]\d{0,37}$/.test(word)) return BigInt(word);
  throw usageFailure(`an AMOUNT is a whole number above 0, in the smallest unit of the fee asset, not "${word}"`);
}

function addressNamed(word: string): string {
  refuseIf(whyNoAddress(word));
  return word;
}

/** The keys of this configuration, for the store that its node writes to. */
async function changeOf({ ownKeys, members, owner, chainId }: Request): Promise<KeyChange> {
  const keys = await ownKeys();
  const ed25519PublicKey = toHex(ed25519PublicKeyOf(keys.ed25519Seed));
  if (members.own?.key !== ed25519PublicKey) {
    const what = members.own === null ? "runs with other keys, or has not reached its signer" : "runs with other keys";
    throw usageFailure(`that node ${what}: its store has to be named, so ask the node that runs with this configuration`);
  }
  const store = members.own.store as StoreId;
  const { suite: bls } = await loadBlsBackend();
  const message = keyProofBytes({ chainId, owner: owner.id, store });
  return {
    keys: {
      blsPublicKey: bls.publicKeyOf(keys.blsSecretKey),
      blsPossession: bls.provePossession(keys.blsSecretKey),
      ed25519PublicKey,
      sealingPublicKey: sealingPublicKeyOf(await loadSealingBackend(), keys.ed25519Seed),
    },
    store,
    proof: { bls: bls.sign(keys.blsSecretKey, message), ed25519: signEd25519(keys.ed25519Seed, message) },
  };
}

/** Refuses a request that would fail or that its owner would regret; otherwise signs and submits it. */
async function send(
  operation: MemberOperation,
  given: Pick<Request, "owner" | "members" | "chainId"> & JsonChoice & { readonly node: string; readonly genesis: Genesis },
): Promise<number> {
  const { node, owner, members, chainId, genesis } = given;
  const rpc = rpcOf(given);
  const { feeAsset } = genesis.parameters;
  const accountOf = async (account: AccountId) => answered(await rpc.account({ account, asset: feeAsset }), given);
  if (operation.type === "owner")
    refuseIf(whyNoOwner(operation.owner, { isOpen: (await accountOf(operation.owner)).nonces !== undefined }));
  const { member = owner.id, bond } = memberOf(owner.id, members) ?? {};
  const bondMin = genesis.members?.bondMin;
  if (operation.type === "unbond" && bond !== undefined && bondMin !== undefined)
    refuseIf(whyNoUnbond({ amount: operation.amount, bond, bondMin }));
  const going = whoGoes(operation, member, members);
  refuseIf(going && whyNeeded(going, members));
  const vain = operation.type === "rotate" ? whyRotationIsVain(members) : undefined;
  if (vain !== undefined) warn(vain);
  if (operation.type === "register" && operation.address === "") warn(NO_ADDRESS);

  const status = async () => answered(await rpc.status(), given);
  const {
    finalHeight,
    isCatchingUp,
    revision = 0,
  } = await poll(status, { isDone: (now) => now.isCatchingUp !== true, ...CATCH_UP_POLLING });
  // A node that is catching up has an outdated member list, and its height would give a request that has already expired.
  if (isCatchingUp === true)
    throw new CommandFailure("environment", `${nameOf(node)} is catching up, at height ${finalHeight}; ask again when it has caught up`);
  const account = await accountOf(owner.id);
  const priced = { genesis, operations: [], slots: 1, transactionKind: TRANSACTION_KINDS.member, available: account.available };
  const fee = await advisedOffer(rpc, priced);
  const isIssuer = genesis.assets.some(({ asset, issuer }) => asset === feeAsset && issuer === owner.id);
  const isRegistration = operation.type === "register";
  refuseIf(whyNoSender({ owner: owner.id, available: account.available, isIssuer, fee, isRegistration }, members));
  const envelope = nextEnvelope(account, finalHeight);
  const signer = withRandomSignatures(owner) ?? owner;
  function sign(feeMax: bigint) {
    const request = { chainId, sender: owner.signingKey ?? owner.id, feeMax, operation, ...envelope };
    const bytes = signedMemberRequestCodec.encode({ request, signature: signer.sign(memberRequestSigningBytes(request)) });
    return { hash: hashTransaction(bytes), bytes };
  }
  const { transaction, raise } = risingOffers(rpc, { request: priced, first: fee, sign });
  const report = { rpc, node, raise, words: UNFINISHED, more: { member }, codes: MEMBER_CODE_DESCRIPTIONS, json: given.json };
  const code = exitCodeOfStatus(await submitAndReport(transaction, report));
  const isOffer = operation.type === "owner" && operation.owner !== owner.id && changesOf(Math.min(revision, LATEST_REVISION)).ownersAccept;
  if (isOffer && code === EXIT_CODES.ok) warn(NOT_ACCEPTED);
  return code;
}

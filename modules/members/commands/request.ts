/** `sealstone validator register`, `rotate`, `leave`, `approve`, `address`, `owner`, `bond`, `unbond` and `status`: a seat among the validators, on a chain whose set can change (E13). They
 *  take the configuration of the validator that they are about, since it names the keys, and ask the node that runs with it. What names no keys
 *  needs only `--owner` and `--node`, so the owner's key can stay on another machine. */

import { existsSync } from "node:fs";
import process from "node:process";
import { type Account, accountFromSeed, createRpc, feeFor, Height, type Rpc, submitAndFollow } from "../../../client/index.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { hashTransaction } from "../../../crypto/hashes.ts";
import type { ValidatorKeys } from "../../../crypto/key_file.ts";
import { readAccount } from "../../../node/cli/account.ts";
import { answered, baseUrlOf, nameOf, requestJson } from "../../../node/cli/node_option.ts";
import { describeUnfinished, explainCodes, FOLLOWING } from "../../../node/cli/outcome.ts";
import { CommandFailure, EXIT_CODES } from "../../../node/command/failure.ts";
import { helpOf, type OptionTable, printResult, readOptionsAndWords, required } from "../../../node/command/options.ts";
import { PASSPHRASE_ENV, readConfig } from "../../../node/config/config.ts";
import { readKeyFile } from "../../../node/config/key_store.ts";
import { readPassphrase } from "../../../node/config/passphrase.ts";
import { readTextFile } from "../../../node/config/text_file.ts";
import { loadBlsSuite } from "../../../node/machine/bls_suite.ts";
import { sealingPublicKeyOf } from "../../../node/machine/sealing_setup.ts";
import { loadSealingSuite } from "../../../node/machine/sealing_suite.ts";
import { toHex } from "../../../types/bytes.ts";
import { type AccountId, type ChainId, parseHash, type StoreId } from "../../../types/ids.ts";
import {
  type KeyChange,
  keyProofBytes,
  type MemberOperation,
  memberRequestSigningBytes,
  signedMemberRequestCodec,
} from "../../../types/members/member_request.ts";
import type { membersJson } from "../node.ts";
import { whoGoes, whyNeeded, whyNoAddress, whyNoOwner, whyNoSender, whyNoUnbond, whyRotationIsVain } from "./advice.ts";
import { isMemberCommand, type MemberCommand } from "./index.ts";

type Members = ReturnType<typeof membersJson>;
type KeysIn = (file: string) => Promise<ValidatorKeys>;

const OPTIONS = {
  config: {
    type: "string",
    value: "FILE",
    about: "the validator's configuration: it names its keys and its node; with --node and --owner, only register and rotate need it",
  },
  "passphrase-file": {
    type: "string",
    value: "FILE",
    about: "the key file's passphrase; otherwise the environment variable named in the configuration",
  },
  owner: {
    type: "string",
    value: "FILE",
    about: "seed or key file of the account that speaks for the validator and pays; left out: that of the validator's own key",
  },
  node: { type: "string", value: "URL", about: "another node to ask; left out: the one that runs with this configuration" },
  expel: { type: "boolean", about: "approve: for taking the member's seat away" },
} as const satisfies OptionTable;

const HELP = helpOf(OPTIONS, {
  usage: "sealstone validator status|register|rotate|leave|approve|address|owner|bond|unbond --config FILE [options]",
  about: "A seat among the validators. docs/operate/members.md shows how to add a member, replace a machine and change a key.",
  examples: [
    "sealstone validator register /ip4/10.0.0.5/tcp/4001 --config v4/config.json   # ask for a seat, with the address where others reach it",
    "sealstone validator approve 3f…c2 --config v0/config.json                      # as the owner of a seat: let that member in",
    "sealstone validator rotate --config v2/config.json                             # after a lost disk: this node's store signs from the next epoch",
    "sealstone validator leave --owner owner.seed --node http://10.0.0.1:8080       # from the machine that has the owner's key",
    "sealstone validator bond 5000 --config v4/config.json                          # where seats go by bonds; in the smallest unit of the fee asset",
  ],
});

const WORDLESS: readonly MemberCommand[] = ["status", "rotate", "leave"];
const EXPIRES_AFTER = 300;
const NO_ADDRESS =
  "without an ADDRESS the others cannot dial this member, and it may miss its turns; give one with `sealstone validator address`";
const UNFINISHED = { not: "not done", again: "look at `validator status` before you ask again" };
const REQUEST_DEADLINE_MS = 10_000;

export async function runMemberCommand([command, ...rest]: readonly string[]): Promise<number> {
  if (!isMemberCommand(command)) throw new CommandFailure("usage", `${command} is no command about members`);
  if (rest.includes("--help")) {
    process.stdout.write(`${HELP}\n`);
    return EXIT_CODES.ok;
  }
  const { values, words } = readOptionsAndWords(rest, OPTIONS);
  const surplus = words[WORDLESS.includes(command) ? 0 : 1];
  if (surplus !== undefined)
    throw new CommandFailure("usage", `"${nameOf(surplus)}" is a word too many for ${command}; --help has examples`);
  if (values.expel === true && command !== "approve") throw new CommandFailure("usage", "--expel belongs to approve");
  const configOf = () => readConfig(required(values.config, "--config FILE"), warn);
  const config = values.config === undefined && values.node !== undefined ? undefined : await configOf();
  const node = baseUrlOf(values.node ?? `http://${config?.rpc.host}:${config?.rpc.port}`);
  const members = await membersOf(node);
  if (command === "status") {
    printResult(members);
    return EXIT_CODES.ok;
  }
  const keysIn: KeysIn = async (file) =>
    readKeyFile(file, await readPassphrase(config?.passphraseEnv ?? PASSPHRASE_ENV, values["passphrase-file"]), warn);
  let keys: ValidatorKeys | undefined;
  const ownKeys = async (): Promise<ValidatorKeys> => (keys ??= await keysIn((config ?? (await configOf())).keyFile));
  const owner = values.owner === undefined ? ownAccount(await ownKeys()) : await ownerIn(values.owner, keysIn);
  const rpc = createRpc({ baseUrl: node, deadlineMs: REQUEST_DEADLINE_MS });
  const { chainId, genesis } = answered(await rpc.genesis(), { node });
  const { feeAsset } = genesis.parameters;
  const operation = await operationOf(command, { words, members, ownKeys, keysIn, owner, chainId, isExpulsion: values.expel === true });
  if (operation.type === "owner") {
    const heir = answered(await rpc.account({ account: operation.owner, asset: feeAsset }), { node });
    const unfit = whyNoOwner(operation.owner, { isOpen: heir.nonces !== undefined });
    if (unfit !== undefined) throw new CommandFailure("usage", unfit);
  }
  const { member = owner.id, bond } = members.members.find((each) => each.owner === owner.id) ?? {};
  const bondMin = genesis.members?.bondMin;
  if (operation.type === "unbond" && bond !== undefined && bondMin !== undefined) {
    const unfit = whyNoUnbond({ amount: operation.amount, bond: BigInt(bond), bondMin });
    if (unfit !== undefined) throw new CommandFailure("usage", unfit);
  }
  const going = whoGoes(operation, member, members);
  const need = going && whyNeeded(going, members);
  if (need !== undefined) throw new CommandFailure("usage", need);
  const vain = operation.type === "rotate" ? whyRotationIsVain(members) : undefined;
  if (vain !== undefined) warn(vain);
  if (operation.type === "register" && operation.address === "") warn(NO_ADDRESS);
  const fee = BigInt(feeFor(genesis.parameters, { gasLimit: 1 }));
  const isIssuer = genesis.assets.some(({ asset, issuer }) => asset === feeAsset && issuer === owner.id);
  return await send({ rpc, node, owner, member, members, chainId, feeAsset, isIssuer, fee }, operation);
}

const warn = (message: string): void => void process.stderr.write(`${message}\n`);

async function membersOf(node: string): Promise<Members> {
  const advice = "start the node of this configuration first, or name another with --node";
  const { httpStatus, json } = await requestJson(node, { path: "members", advice });
  const answer = json as Members & { readonly error?: { readonly message: string } };
  if (httpStatus >= 300) throw new CommandFailure("usage", `${nameOf(node)}: ${answer.error?.message ?? httpStatus}`);
  return answer;
}

function ownAccount({ ed25519Seed }: ValidatorKeys): Account {
  const account = accountFromSeed(ed25519Seed);
  if (account === undefined) throw new CommandFailure("usage", "the key file holds no seed of 32 bytes");
  return account;
}

/** Members of genesis are owned by the accounts of their first keys. */
async function ownerIn(file: string, keysIn: KeysIn): Promise<Account> {
  const isKeyFile = (await readTextFile(file, "owner")).includes("{");
  return isKeyFile ? ownAccount(await keysIn(file)) : readAccount(file);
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
    case "bond":
    case "unbond":
      return { type: command, amount: amountNamed(required(word, "an AMOUNT")) };
    case "approve":
      return { type: "approve", member: memberNamed(required(word, "a MEMBER"), request.members), isExpulsion: request.isExpulsion };
    case "register": {
      // Who only takes a `leave` back is still where it was.
      const known = request.members.members.find(({ owner }) => owner === request.owner.id)?.address ?? "";
      return { type: "register", address: word === undefined ? known : addressNamed(word), ...(await changeOf(request)) };
    }
    case "rotate":
      return { type: "rotate", ...(await changeOf(request)) };
  }
}

/** A file shows that somebody has the account's key. */
async function accountNamed(word: string, keysIn: KeysIn): Promise<AccountId> {
  const account = parseHash<AccountId>(word.toLowerCase());
  if (account !== undefined) return account;
  if (existsSync(word)) return (await ownerIn(word, keysIn)).id;
  throw new CommandFailure("usage", `an ACCOUNT is 64 hex digits, or the name of its seed file, not "${word}"`);
}

function amountNamed(word: string): bigint {
  if (/^[1-9]\d{0,37}$/.test(word)) return BigInt(word);
  throw new CommandFailure("usage", `an AMOUNT is a whole number above 0, in the smallest unit of the fee asset, not "${word}"`);
}

function addressNamed(word: string): string {
  const unfit = whyNoAddress(word);
  if (unfit !== undefined) throw new CommandFailure("usage", unfit);
  return word;
}

/** By its whole name, or by how only it begins. */
function memberNamed(name: string, { members }: Members): AccountId {
  const found = members.filter(({ member }) => member.startsWith(name.toLowerCase()));
  const [only] = found;
  if (only === undefined || found.length > 1)
    throw new CommandFailure(
      "usage",
      `${name} names ${found.length === 0 ? "no member" : `${found.length} members`}; \`status\` lists them`,
    );
  return only.member;
}

/** The keys of this configuration, for the store that its node writes to. */
async function changeOf({ ownKeys, members, owner, chainId }: Request): Promise<KeyChange> {
  const keys = await ownKeys();
  const ed25519PublicKey = toHex(ed25519PublicKeyOf(keys.ed25519Seed));
  if (members.own?.key !== ed25519PublicKey)
    throw new CommandFailure(
      "usage",
      "that node runs with other keys: its store has to be named, so ask the node that runs with this configuration",
    );
  const store = members.own.store as StoreId;
  const { suite: bls } = await loadBlsSuite();
  const message = keyProofBytes({ chainId, owner: owner.id, store });
  return {
    keys: {
      blsPublicKey: bls.publicKeyOf(keys.blsSecretKey),
      blsPossession: bls.provePossession(keys.blsSecretKey),
      ed25519PublicKey,
      sealingPublicKey: sealingPublicKeyOf(await loadSealingSuite(), keys.ed25519Seed),
    },
    store,
    proof: { bls: bls.sign(keys.blsSecretKey, message), ed25519: signEd25519(keys.ed25519Seed, message) },
  };
}

interface Sender {
  readonly rpc: Rpc;
  readonly node: string;
  readonly owner: Account;
  readonly chainId: ChainId;
  readonly member: AccountId;
  readonly members: Members;
  readonly feeAsset: number;
  readonly isIssuer: boolean;
  readonly fee: bigint;
}

const CATCHING_UP = { asksMax: 20, pauseMs: 250 };

/** A node that is a few blocks behind is in step a moment later. */
async function statusInStep({ rpc, node }: Pick<Sender, "rpc" | "node">) {
  for (let asks = 1; ; asks++) {
    const status = answered(await rpc.status(), { node });
    if (status.isCatchingUp !== true || asks === CATCHING_UP.asksMax) return status;
    await new Promise((resolve) => setTimeout(resolve, CATCHING_UP.pauseMs));
  }
}

async function send(
  { rpc, node, owner, member, members, chainId, feeAsset, isIssuer, fee }: Sender,
  operation: MemberOperation,
): Promise<number> {
  const { finalHeight, isCatchingUp } = await statusInStep({ rpc, node });
  // Its height would make a request that has expired, and its members are those of the past.
  if (isCatchingUp === true)
    throw new CommandFailure("environment", `${nameOf(node)} is catching up, at height ${finalHeight}; ask again when it has caught up`);
  const { nonces, available } = answered(await rpc.account({ account: owner.id, asset: feeAsset }), { node });
  const unfit = whyNoSender({ owner: owner.id, available, isIssuer, fee, isRegistration: operation.type === "register" }, members);
  if (unfit !== undefined) throw new CommandFailure("usage", unfit);
  const { base, used } = nonces ?? { base: 0, used: [] };
  const nonce = (used.at(-1) ?? base - 1) + 1;
  const request = { chainId, sender: owner.id, nonce, expiryHeight: Height.plus(finalHeight, EXPIRES_AFTER), feeMax: fee, operation };
  const bytes = signedMemberRequestCodec.encode({ request, signature: owner.sign(memberRequestSigningBytes(request)) });
  const result = await submitAndFollow(rpc, { hash: hashTransaction(bytes), bytes }, FOLLOWING);
  if (result.type !== "executed") throw new CommandFailure("liveness", describeUnfinished(result, { node, words: UNFINISHED }));
  printResult({ ...result.status, member });
  for (const sentence of explainCodes(result.status)) warn(sentence);
  return result.status.code === 0 ? EXIT_CODES.ok : EXIT_CODES.usage;
}

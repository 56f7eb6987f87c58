/** The error of everything that talks to an EVM node or a wallet, and how their own errors map to it. */

import { selectorOf } from "../crypto/abi.ts";

export type EvmErrorCode =
  | "badInput"
  | "wrongChain"
  | "noContract"
  | "declined"
  | "paused"
  | "deficit"
  | "belowMinimum"
  | "fundsTooLow"
  | "reverted"
  | "underpriced"
  | "rateLimited"
  | "pruned"
  | "behind"
  | "otherLog"
  | "unanswered";

/** What the calls to an EVM node or a wallet throw. Its message never has a node's URL. */
export class EvmError extends Error {
  override readonly name = "EvmError";
  readonly code: EvmErrorCode;
  /** The name of the contract's error, if the contract refused. */
  readonly refusal: Refusal | undefined;

  constructor(code: EvmErrorCode, message: string, refusal?: Refusal) {
    super(message);
    this.code = code;
    this.refusal = refusal;
  }
}

export const REFUSALS = {
  IsPaused: "The custody contract is paused. Try again when the venue has resumed it.",
  NotPaused: "The contract is not paused.",
  NotOwner: "Only the contract's owner may do this.",
  NotWatcher: "This address has no right to pause. The owner must renew it.",
  BadAccount: "Deposit into a Sealstone account that has a key. An EVM address or a module's account cannot receive it.",
  BadRecipient: "The contract pays neither itself nor the zero address nor the token, and only a claim's own address may redirect it.",
  BadSettings: "The contract needs a token, an owner, 1 to 16 different witnesses, and limits and delays above 0.",
  BelowMinimum: "Less than the minimum deposit would arrive.",
  AlreadyRequested: "The withdrawal is pending or paid already, or was voided.",
  OtherLog: "The withdrawal names a log that the contract does not have. Run `sealstone custody status`.",
  NoQuorum: "More than two thirds of the contract's witnesses must have signed.",
  NotPending: "No such request is pending.",
  TooEarly: "The delay has not passed yet.",
  AboveLimit: "The payment must wait until the daily limit has refilled.",
  NoProposal: "No change is proposed, or it has expired.",
  IsClosed: "The custody contract is closed: it is winding down, has moved its funds, or has not taken them over yet.",
  BadAmount: "The amount must be above 0 and below 2^96 smallest units.",
  AlreadySettled: "The withdrawal is paid or voided already.",
  AboveSurplus: "A plain transfer is returned only from the contract's surplus, which is too small.",
  BadSuccessor: "A successor must name the old contract as its predecessor, hold the same token, and take over only once.",
  BadProof: "The claim is not among those that the owner has proposed.",
  NothingDue: "Nothing is left to pay.",
} as const;

export type Refusal = keyof typeof REFUSALS;

/** CU36: EIP-1474's "limit exceeded", and the codes that providers document for their own limits. -32012 and -32016 are limits at
 *  some providers and other errors at others, so only their messages count. */
const LIMIT_CODES: readonly unknown[] = [-32005, -32007, -32008, -32090, 429];
/** EIP-1193: the user has rejected the request. */
const DECLINED = 4001;
const TEXT_LENGTH_MAX = 200;
/** Nodes share the code -32000 among all of these. */
const BY_MESSAGE: readonly (readonly [RegExp, EvmErrorCode, string])[] = [
  [/revert|VM execution error/i, "reverted", "The call reverted"],
  [
    /rate.?limit|too many requests|credits limited|(capacity|request|call) limit|quota exceeded/i,
    "rateLimited",
    "The EVM node limits our requests",
  ],
  [/missing trie node|pruned|historical state|state.* (not |un)available/i, "pruned", "The EVM node has pruned the state of that block"],
  [/(header|block) not found|unknown block|BlockOutOfRange/i, "behind", "The EVM node does not have that block yet"],
  [/insufficient ?funds|upfront cost exceeds|gas required exceeds allowance/i, "fundsTooLow", "The address has too little ether for gas"],
  [
    /underpriced|already (known|imported)|known transaction|could not replace|ReplacementNotAllowed|less than block base fee|gas price below/i,
    "underpriced",
    "The EVM node wants a higher fee",
  ],
];

/** Takes the error object of a JSON-RPC response, or what a wallet throws. */
export function evmErrorOf(error: unknown): EvmError {
  if (error instanceof EvmError) return error;
  const { code, message, data } = Object(error) as { readonly code?: unknown; readonly message?: unknown; readonly data?: unknown };
  if (code === DECLINED) return new EvmError("declined", "The request was declined in the wallet.");
  // Wallets wrap the node's error, so the revert data may be at any depth.
  const details = JSON.stringify(data ?? "");
  const refusal = (Object.keys(REFUSALS) as Refusal[]).find((name) => details.includes(`${selectorOf(`${name}()`)}"`));
  if (refusal === "IsPaused" || refusal === "IsClosed") return new EvmError("paused", REFUSALS[refusal], refusal);
  if (refusal !== undefined) return new EvmError(refusal === "BelowMinimum" ? "belowMinimum" : "reverted", REFUSALS[refusal], refusal);
  const text = (typeof message === "string" ? message : "no reason given").slice(0, TEXT_LENGTH_MAX);
  if (LIMIT_CODES.includes(code)) return new EvmError("rateLimited", `The EVM node limits our requests: ${text}`);
  const [, known = "unanswered", meaning = "The EVM node failed"] = BY_MESSAGE.find(([pattern]) => pattern.test(text)) ?? [];
  return new EvmError(known, `${meaning}: ${text}`);
}

/** A chain whose fees are in the custody's asset has no money for a plan before its first credit. */
export const NEEDS_VERSION_2 =
  'The second contract needs version 2 of the module. Give custody "version": 2 in a genesis template, ' +
  "or run `sealstone upgrade plan custody --latest` on a chain that can pay fees.";

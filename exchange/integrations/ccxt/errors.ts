/** Turns the SDK's errors into CCXT's error classes. */

import type { RpcFailure } from "../../../client/http.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import { InputError } from "../../../client/units.ts";
import { isUndecided } from "../orders/outcome.ts";
import type { ErrorName, Library } from "./library.ts";

/** An error that becomes the CCXT class `kind` when it leaves the exchange class. */
export class Refusal extends Error {
  readonly kind: ErrorName;

  constructor(kind: ErrorName, message: string) {
    super(message);
    this.kind = kind;
  }
}

/** The values of `ClientError.reason` that each class stands for. */
export const REASONS: Readonly<Partial<Record<ErrorName, readonly string[]>>> = {
  AuthenticationError: ["noAccount", "unknownSender", "signerFailed"],
  PermissionDenied: ["noRight", "notServing", "subaccountPaused", "withdrawalLimit", "sealedOnly"],
  BadRequest: ["badInput", "badFee", "otherChain"],
  BadSymbol: ["marketNotFound", "contractNotFound"],
  NotSupported: ["moduleInactive", "otherDeclaration"],
  InsufficientFunds: ["freeTooLow", "fundsTooLow", "marginTooLow", "subaccountNotFound", "noMarginAccount", "insufficientForFee"],
  MarketClosed: ["marketClosed", "takersRefused", "contractNotActive"],
  OrderNotFound: ["orderNotFound", "triggerNotFound"],
  DuplicateOrderId: ["orderExists", "triggerExists", "orderOnItsWay"],
  OrderImmediatelyFillable: ["triggerReached"],
  InvalidOrder: [
    "optionUnknown",
    "otherShard",
    "otherProduct",
    "priceOutOfRange",
    "sizeZero",
    "endPassed",
    "orderTooSmall",
    "orderTooLarge",
    "orderAboveLimit",
    "openSizeDiffers",
    "tooManyOrders",
    "tooManyTriggers",
    "tooManyPositions",
    "badTrigger",
  ],
  OperationRejected: ["noRoom", "cancelTooCostly"],
  InvalidNonce: ["nonceTooOld", "nonceReplayed", "nonceTooFar"],
  ExchangeNotAvailable: [
    "blockFull",
    "behind",
    "stale",
    "notCertified",
    "generating",
    "replacedKey",
    "expired",
    "returned",
    "feeAboveCap",
    "feeTooLow",
    "tooManyPending",
    "waitedTooLong",
    "notIndexed",
  ],
};

/** What a bot can do about the order layer's refusals. */
const ADVICE: Readonly<Record<string, string>> = { orderOnItsWay: " Use `fetchOrder`.", tooManyPending: " Use `fetchOpenOrders`." };

/** Any other error is CCXT's own or a bug, and is returned as it is. */
export function libraryErrorOf(library: Library, error: unknown): unknown {
  if (!(error instanceof Refusal || error instanceof ClientError || error instanceof InputError)) return error;
  const kind = error instanceof Refusal ? error.kind : error instanceof ClientError ? kindOf(error) : "BadRequest";
  const message = error instanceof ClientError && isUnanswered(error) ? undecidedMessageOf(error) : error.message;
  const advice = (error instanceof ClientError && ADVICE[error.reason]) || "";
  return Object.assign(new library[kind](`sealstone ${message}${advice}`), error instanceof ClientError ? { cause: error } : {});
}

/** Orders never get here (CL23), and the other transactions do no harm if they are repeated. So a rejection keeps its reason. */
const isUnanswered = (error: ClientError): boolean => isUndecided(error) && !error.isRejected;

const undecidedMessageOf = ({ reason, advice }: ClientError): string =>
  `The request has no result yet (${reason}), and may still take effect. ${advice} It is safe to repeat it.`;

function kindOf(error: ClientError): ErrorName {
  if (isUnanswered(error)) return "RequestTimeout";
  const listed = (Object.keys(REASONS) as ErrorName[]).find((name) => REASONS[name]?.includes(error.reason));
  // Bots send an order again after any NetworkError, and others could then trade ahead of it (CL49).
  if (error.mayBePublic && (listed === "InvalidNonce" || listed === "ExchangeNotAvailable")) return "OperationRejected";
  if (listed !== undefined) return listed;
  const failure = error.reason === "unanswered" ? (error.cause as RpcFailure | undefined) : undefined;
  if (failure === undefined) return "ExchangeError";
  if (failure.type === "deadline") return "RequestTimeout";
  if (failure.type === "malformed") return "BadResponse";
  if (failure.type !== "refused") return "ExchangeNotAvailable";
  if (failure.httpStatus === 429) return "RateLimitExceeded";
  return failure.canRetry || failure.httpStatus >= 500 ? "ExchangeNotAvailable" : "BadRequest";
}

/** LG14: says in a trader's words why an action has failed, and what to do. A node's own advice is for programs, and is never shown. */

import { spelledOut } from "./words.ts";

/** By the name of a result code, a refusal or a module's error. Names that share a message are separated by spaces. */
export type Words = Readonly<Record<string, string>>;

const ORDERS: Words = {
  "marketClosed contractNotActive":
    "This market is halted or is waiting for a reliable price. You can still cancel orders; try again when it trades.",
  takersRefused: "This market takes only orders that rest in the book now. Place a post-only limit order, or wait.",
  "marketNotFound contractNotFound": "This market is no longer listed. Reload the page, and choose another.",
  priceOutOfRange: "This market cannot trade at that price. Check the price.",
  "sizeZero amountZero badAmount": "That amount is too small or too large. Enter another.",
  "integerTooLarge orderTooLarge balanceOverflow marketsHoldTooMuch debitsOverflow creditsOverflow feeOverflow":
    "That is more than the venue can handle at once. Enter a smaller amount.",
  orderTooSmall: "The order is worth less than this market's minimum. Raise its size.",
  orderAboveLimit: "The order is above your account's limit for one order. Lower its size.",
  endPassed: "The order has expired. Place a new one.",
  emptyBook: "Nobody is on the other side of the book. Place a limit order.",
  orderNotFound: "The order was filled or cancelled meanwhile. Check Order history.",
  openSizeDiffers: "A part of the order was filled meanwhile, so nothing was changed. Check what is left, and try again.",
  tooManyOrders: "You have as many open orders as your account allows. Cancel one, or add margin.",
  cancelTooCostly: "The venue was too busy for this cancel. Try again, or use Cancel all.",
  sealedOnly: "Your account may take liquidity only with encrypted orders for a while. Use a market or a limit order.",
  otherShard: "This market cannot take these steps together. Send the order first, and then its stops.",
  otherProduct: "This account holds another product, which cannot share margin with this one. Close that first, or use another account.",
  tooManyPositions: "You have positions or orders in as many markets as an account may. Close one first.",
  tooManyTriggers: "An account has at most 16 stop and take-profit orders. Cancel one.",
  triggerReached: "The mark has already passed the trigger price. Choose another, or trade at the market.",
  badTrigger: "The stop or take profit is below the minimum order, or above your limit. Change its size.",
  triggerNotFound: "The stop or take profit has fired or ended meanwhile. Check your position.",
  revisionTooLow: 'This venue does not offer that option yet. Send it without options such as "Remainder rests".',
};

const FUNDS: Words = {
  freeTooLow: "Your available balance does not cover this. Move more to Spot, cancel an order, or trade less.",
  marginTooLow: "Your positions and orders need that money as margin. Move less, or reduce them first.",
  "fundsTooLow insufficientFunds": "Your main account has less than that, after fees. Enter less, or deposit more.",
  "unknownSender insufficientForFee senderClosed":
    "There is no money for the transaction fee. Keep a little in your main account, and try again.",
  "accountNotOpen payerNotFound payeeNotFound": "Your main account has none of this asset. Deposit some first.",
  "subaccountNotFound noMarginAccount": "You have no funds for this market yet. Move some there with Transfer.",
  subaccountInUse: "This subaccount has spot orders, so it cannot hold margin. Cancel them first.",
  "wrongAsset assetNotAdmitted assetNotFound": "This asset cannot be used here. Choose the one in which the market is priced.",
  indexNotValid: "One of your markets has no reliable price, so margin cannot leave. Wait, or close that position.",
  allowanceUsedUp: "Recent profit has to wait before it can leave. Move no more than Withdrawable shows.",
  withdrawalLimit: "That is above what is left of your daily withdrawal limit. Enter less, or wait.",
  badAddress: "That address cannot receive a withdrawal. Enter your wallet's address.",
  feeAboveMax: "The withdrawal fee has risen. Check the new fee, and withdraw again if you agree.",
  underRepair: "The venue is repairing its books, and your money stays in your account. Try again afterwards.",
  inDeficit: "The venue has a deficit, and your money stays in your account. Withdraw when it has covered that.",
  accountOwes: "Your account owes money since the venue's repair. Deposit that amount first.",
  "withdrawalNotFound notOwner": "This withdrawal is no longer open. Check Latest transfers.",
  cannotVoid: "This venue cannot cancel withdrawals. Ask its support if yours is not paid.",
  alreadyRevived: "Your money is back from cold storage already. Reload the page.",
  "badProof notRevived": "Your money is still in cold storage. Try again in a moment.",
};

const ACCESS: Words = {
  "noRight notServing": "This browser's permission to trade has ended. Send it again, and your login renews it.",
  tooManyAgents: "Too many browsers and bots can trade for you. Use End all sessions in your account's dialog.",
  subaccountPaused: "Your account's guards have paused trading. You can still cancel orders and reduce positions.",
  vetoed: "The venue's rules do not allow this for your account. Ask its support.",
  keyInUse: "This key has or had an account already. Choose a new one.",
  noApproval: "Your account's second key must approve this, which the site cannot do. Ask the venue's support.",
  "badSignature noConsent signerFailed": "Your signature was not accepted. Try again, and confirm with your login.",
};

const DELIVERY: Words = {
  "unanswered unreachable deadline aborted malformed stopping": "The venue does not respond. Check your connection, and try again.",
  "busy poolFull evicted blockFull workExceeded senderLimit": "The venue is too busy, so this was not done. Try again in a moment.",
  "noRoom tableFull accountTableFull": "The venue is at its capacity. Try again later.",
  "feeTooLow feeAboveCap gasLimitExceeded": "Transaction fees have just risen, so this was not done. Try again.",
  expired: "It did not reach the venue in time, so it was not done. Check the price, and try again.",
  duplicate: "The venue has this request already. Wait for its result.",
  "nonceTooOld nonceReplayed nonceTooFar nonceConflict orderExists triggerExists subaccountExists accountExists accountPending":
    "It clashed with another request of yours. Check your orders and balances, and try again.",
  "generating replacedKey noSealingKey wrongSealingKey sealingKeyReplaced returned":
    "The venue is renewing its encryption key, so this was not done. Try again in a moment.",
  "behind notCertified stale expiryTooFar": "The venue's data is not up to date. Check your device's clock, and try again.",
  "wrongChain otherChain unknownSuite unknownKind optionUnknown moduleInactive unknownOperation otherDeclaration checkpointNeeded":
    "This page is out of date. Reload it, and tell the venue's support if that does not help.",
  "badSeed badBody badSeal contentMalformed malformedRun malformedArguments handlerFailed oversize gasLimitOutOfRange":
    "The venue could not process this. Reload the page, and tell its support if it happens again.",
};

/** LG5: if an agent has signed, these mean that it is of no use until it is renewed. */
export const AGENT_FAULTS = "noRight notServing unknownSender insufficientForFee senderClosed badSignature signerFailed".split(" ");

export const UNCONFIRMED =
  "The venue has not confirmed this, and it may still happen. Check your orders and balances before you try again.";

export const MAY_BE_SEEN = "It was encrypted, but others may have seen it by now, and could trade ahead of a new one.";

/** A page's `own` words come first. Undefined for a name that no customer's action leads to. */
export const knownWordsOf = (name: string, own: Words = {}): string | undefined =>
  [own, ORDERS, FUNDS, ACCESS, DELIVERY].flatMap(Object.entries<string>).find(([names]) => names.split(" ").includes(name))?.[1];

/** A newer node may know further names. */
export const wordsOf = (name: string, own: Words = {}): string =>
  knownWordsOf(name, own) ??
  `This was not done. Try again, and if it fails again, give the venue's support the reason "${spelledOut(name)}".`;

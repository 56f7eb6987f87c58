/** The errors of the margin module with their advice. They are numbered in this order, so only append. */

import * as bounds from "./contracts.ts";

export const errors = {
  subaccountNotFound: "Open this subaccount in the markets first.",
  noRight: "This agent may not do that. Ask the subaccount's owner for the right.",
  noMarginAccount: "This subaccount has no margin account. Deposit margin into it first.",
  subaccountInUse: "This subaccount has spot orders, or belongs to the venue. Cancel them, or use another subaccount.",
  wrongAsset: "Margin is held in the quote asset of a contract, and an account holds one asset. Use that one, or another subaccount.",
  badAmount: "Give an amount above 0, which keeps all margin money of the asset below 2^51 grains.",
  marginTooLow: "Equity would not cover the margin. Ask for less, deposit more, or cancel orders.",
  indexNotValid: "A contract of this account has no valid index, or is in its grace period. Wait, or close that position.",
  allowanceUsedUp: "What you paid in can leave at once, and profit has to wait. Ask for no more than is withdrawable, or try later.",
  notEmpty: "Close all positions, cancel all orders and triggers, and withdraw everything first.",
  tooManyPositions: `An account has positions and orders in at most ${bounds.POSITIONS_MAX} contracts, and an isolated one in one.`,
  noRoom: "The chain has no room for another one of these. Try again later.",
  contractNotFound: "No contract has this market number. See the list of contracts.",
  contractNotActive: "This contract is halted, settling, in its grace period or without a valid index. Wait until it trades again.",
  badTrigger:
    "Give prices from 1 tick and below 2^30, and a size. Unless the trigger is reduce-only, it must be worth the least order, and " +
    "no more than the subaccount's limit on one order. Only a reduce-only trigger can persist, follow its position or be an exit. " +
    "It cannot both persist and rest, and an exit cannot follow its position. One that has fired must go on persisting.",
  triggerReached: "The mark has already reached this price. Place an order instead.",
  triggerExists: "This subaccount has a trigger with this id, or the entry has such an exit. Cancel it, or use another id.",
  triggerNotFound: "This subaccount has no trigger with this id in this market. It has fired or ended.",
  tooManyTriggers: `An account has at most ${bounds.TRIGGERS_MAX} triggers. Cancel one.`,
  sameSubaccount: "Name two different subaccounts.",
  notOpenToTakeover: "This account is not below two thirds of its maintenance margin, or none of its contracts is trading.",
  badShare: "Take a share that is worth at least 1,000 units, or take all (1,000,000).",
  fundCannotSell: "The fund has no position in this contract, or is at its floor.",
  notApproved: "Announce this operation with the venue's keys. It runs by itself after the delay.",
  notGuardian: "Only the venue's guardian may do this at once. The venue can announce it.",
  feedNotFound: "No feed has this number or symbol. See the list of feeds.",
  contractExists: "This feed already has a perpetual in this asset. Use it, or settle it first.",
  badListing: "Use an admitted quote asset, and a lot and a tick whose product is a whole number of its grains, below 2^40.",
  badTerms:
    "Use an initial rate from 1% to 50% and at least the feed's jump limit, fees up to 1% and a quarter of that rate, and a " +
    "maker fee or a rebate up to the taker fee. The caps of one asset may add up to 2^50 grains, and `lowerCap` only lowers. " +
    "Profit waits from an hour to 7 days, in whole minutes, and a freeze lasts at most 7 days. A fee tier needs a volume above 0.",
  notHalted: "Halt the market before it is settled.",
  revisionTooLow: "This chain's revision lacks the rule. Raise the revision first.",
  repaymentTooHigh: "A fund repays at most half of its equity in 7 days, and keeps what open positions need. Repay less, or add to it.",
  badTick:
    "Give another tick that fits the feed's decimals and the mark, and the same lot or a multiple that is worth at most 10 units. " +
    "Their product must be a whole number of grains.",
  badPrice: "Give a whole number of ticks within the marks of the last hour before the halt and the hour before that.",
  alreadyRepaid: "These payments were made already. To make one again on purpose, change its amount.",
  openSizeDiffers: "The trigger no longer has the size that the amendment names. Read it again, and amend what is open now.",
  otherProduct:
    "This account holds another product, or one of the two contracts is isolated. Move cash to another subaccount and use that, or " +
    "first close all that this one holds.",
  badLastDay: `Name a last day that is still ahead when the announcement runs, by at most ${bounds.TRANSITION_DAYS_MAX} days.`,
  alreadySegregated: "This venue has segregated margin, and its last day has come. Nothing is left to do.",
};

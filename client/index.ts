/** The SDK as one module: `import { createClient } from "sealstone"`. It has the exchange's exports too, so the cluster's own
 *  code imports the files of this folder. */

import "./codecs.ts";

export * from "../exchange/client/index.ts";
export {
  type NamespaceClient,
  type NamespaceEntry,
  type NamespaceFollowOptions,
  type NamespacePart,
  type NamespaceView,
  namespace,
} from "../modules/namespaces/client/index.ts";
export { replicate } from "../replicate/index.ts";
export {
  type DigestOptions,
  type EntryOutcome,
  type Replica,
  ReplicaError,
  type ReplicatedEntry,
  type ReplicateOptions,
  type StateMachine,
  type SubmitOptions,
} from "../replicate/interface.ts";
export { symbols } from "../types/assets/symbols.ts";
export { costAt, type FeeDimension, type PerDimension } from "../types/fees/prices.ts";
export type { FeeQuote } from "../types/fees/routes.ts";
export { gasSlot } from "../types/fees/work.ts";
export { type AccountId, type BlockHash, type ChainId, Height, type TransactionHash } from "../types/ids.ts";
export type { Operation } from "../types/transactions/transaction.ts";
export { type AccountProofFlaw, type ProvenAccount, verifyAccount } from "./account_proof.ts";
export type { AccountStatus, ExecutedStatus, KeyProof, NodeStatus, SealingAnswer, SubmitOutcome, TransactionStatus } from "./answers.ts";
export type { BuilderAnswer, BundleStatus, NotIncludedReason } from "./bundle_answers.ts";
export { type BundleFlaw, groupOf, type PrepareBundleResult, type PreparedBundle, prepareBundle, tipTransfer } from "./bundles.ts";
export { type AssetInfo, findAsset } from "./catalog.ts";
export type { ChainTrust } from "./certified_header.ts";
export { type FeeAmount, type FeeError, type FeeOptions, gasOf, type OfferRequest, offerFor } from "./fees.ts";
export {
  type FollowBundleResult,
  type FollowOptions,
  type FollowResult,
  followBundle,
  followTransaction,
  submitAndFollow,
  submitAndFollowBundle,
} from "./follow.ts";
export { createGateway, type Gateway, type GatewayOptions, renewCheckpoint } from "./gateway.ts";
export { type GenesisAnswer, validatorsOf } from "./genesis.ts";
export type { HistoryOperation, HistoryPage, HistoryTransaction } from "./history.ts";
export { type Answer, canRetry, type Fetch, type HistoryHint, type RpcFailure } from "./http.ts";
export { type KeyProofFlaw, type KeyProofResult, verifyKeyProof } from "./key_proof.ts";
export { type Account, accountFromSeed, formatRecoveryKey, generateSeed, parseId, type RecoveryKey } from "./keys.ts";
export type {
  LightClient,
  LightClientOptions,
  LightFlaw,
  Proven,
  ProvenKey,
  ProvenOutcome,
} from "./light_client.ts";
export type { AmountInput, AmountView } from "./modules/amounts.ts";
export type { Asset } from "./modules/assets.ts";
export type { DepositsOptions, RowDeposit, RowDeposits } from "./modules/deposits.ts";
export { ClientError } from "./modules/errors.ts";
export type { Failure, FailureReason } from "./modules/failures.ts";
export type {
  EventFilter,
  EventPage,
  ModuleClient,
  ModuleOperation,
  OperationOptions,
  OperationResult,
  ProofResult,
  ProvableReceipt,
  ProvenReadOptions,
  ReadOptions,
  ReadResult,
  Receipt,
  TableClient,
  TablePage,
  TransactionOptions,
  WaitOptions,
} from "./modules/interface.ts";
export type { Balance, BalanceOptions, FaucetOptions, Payment } from "./modules/payments.ts";
export { type Reservation, type ReservationQuery, verifyReservation } from "./modules/reservations.ts";
export type { ClientOptions } from "./modules/session.ts";
export { type PreparedTransaction, type PrepareResult, signedForGroup, signOpen, type TransactionTerms } from "./open.ts";
export {
  builderRegister,
  builderUnbond,
  builderWithdraw,
  closeAccount,
  closeAsset,
  linked,
  type OperationFlaw,
  openAccount,
  pend,
  post,
  registerAsset,
  reserve,
  transfer,
  voidPending,
} from "./operations.ts";
export { createRawLog } from "./raw_log/index.ts";
export {
  type Appended,
  type RawLog,
  type RawLogEntry,
  RawLogError,
  type RawLogFollowOptions,
  type RawLogOptions,
} from "./raw_log/interface.ts";
export { type ProvenReceipt, verifyReceipt } from "./receipt_proof.ts";
export type { AccountKey, ChangedKey, KeyChangeRequest, RekeyClient } from "./rekey/index.ts";
export { type AccountChoice, type LapsedAccount, type Lease, type RentClient, type RentStatus, rent } from "./rent/index.ts";
export type { ColdAmount, ColdHoldings, ColdOptions, ReviveOptions } from "./rent/revival.ts";
export type { RpcOptions } from "./rpc.ts";
export { feeFor, type SealFlaw, type SealOptions, sealTransaction } from "./seal.ts";
export type { Signer } from "./signer.ts";
export { type FaucetReceipt, type FaucetRequest, testnetAccount } from "./testnet.ts";
export { type Decimal, formatUnits, InputError, parseUnits } from "./units.ts";
export type { Checkpoint } from "./validator_sets.ts";

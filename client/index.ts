/** The SDK as one module: `import { createClient } from "sealstone"`. */

import "./codecs.ts";

export type {
  BookAnswer,
  Candle,
  CandleInterval,
  CandleSpan,
  Fill,
  FillsPage,
  ListedMarket,
  MarketChange,
  MarketList,
  OrderStatus,
  SubaccountAnswer,
  TickerAnswer,
  TradeParty,
} from "../exchange/client/market_answers.ts";
export {
  admitAsset,
  cancelAfter,
  cancelAllOrders,
  cancelOrder,
  closeSubaccount,
  deposit,
  type NewOrder,
  type OrderName,
  openMarket,
  openSubaccount,
  placeOrder,
  type Quote,
  quoteLayer,
  replaceOrder,
  serve,
  setAgent,
  setMarketState,
  setOrderLimit,
  withdraw,
} from "../exchange/client/market_operations.ts";
export { type OrderPreview, previewOrder } from "../exchange/client/market_preview.ts";
export {
  type MarketProofFlaw,
  type ProvenEvent,
  type ProvenHolding,
  type ProvenMarket,
  type ProvenReceipt,
  verifyFill,
  verifyHoldings,
  verifyMarketEvent,
  verifyOpenOrder,
  verifyReceipt,
  verifySlot,
} from "../exchange/client/market_proof.ts";
export type { Amendment } from "../exchange/client/markets/amend.ts";
export type { CancelAfterRequest, CancelAfterResult } from "../exchange/client/markets/cancel_after.ts";
export type { TradingFeatures } from "../exchange/client/markets/features.ts";
export type { HistoryQuery } from "../exchange/client/markets/history.ts";
export type { AgentView, PastOrderView, TradeView, TradingHistory } from "../exchange/client/markets/history_views.ts";
export type { IcebergProgress, IcebergRequest } from "../exchange/client/markets/iceberg.ts";
export { type MarketsClient, markets } from "../exchange/client/markets/index.ts";
export type { OrderRequest, OrderResult } from "../exchange/client/markets/orders.ts";
export type { QuoteRequest, QuoteResult } from "../exchange/client/markets/quotes.ts";
export type { NewAsset, NewMarket } from "../exchange/client/markets/venue.ts";
export type {
  BookView,
  CandleView,
  FillView,
  HoldingView,
  MarketView,
  OpenOrderView,
  OrderView,
  TickerView,
} from "../exchange/client/markets/views.ts";
export type { FollowedMove, FollowMovesOptions } from "../exchange/client/shards/follow.ts";
export { type ShardsClient, type ShardsView, type ShardTransfer, shards } from "../exchange/client/shards/index.ts";
export type { AnnouncedMove, MoveOutcome, MoveRequest } from "../exchange/client/shards/moves.ts";
export {
  createTrader,
  type ReportedTrade,
  type TradeFlaw,
  type TradeResult,
  type Trader,
  type TraderOptions,
} from "../exchange/client/trader.ts";
export type { TradeProof } from "../exchange/client/trader_proof.ts";
export {
  type BlobCode,
  type BlobContent,
  type BlobsClient,
  type BlobView,
  blobs,
  type StoredBlob,
} from "../exchange/modules/blobs/client/index.ts";
export {
  createSamplingLightClient as createLightClient,
  type ProvenSampling,
  type SamplingLightClient,
} from "../exchange/modules/blobs/client/light.ts";
export type { BlobSample, SampleOptions, Sampling } from "../exchange/modules/blobs/client/sampling.ts";
export {
  type Bridge,
  type BridgeCall,
  type BridgeLimit,
  type BridgePledge,
  type BridgeSummary,
  type BridgesClient,
  type BridgeTransfer,
  type BridgeView,
  bridges,
  type NewRoute,
  type PacketOptions,
  type PacketReceipt,
  type Relayer,
  type RelayerEvent,
  type RelayerOptions,
  type Routed,
  startRelayer,
} from "../exchange/modules/bridges/client/index.ts";
export {
  type Channel,
  type ChannelBalances,
  type ChannelClosing,
  type ChannelOutcome,
  type ChannelQuote,
  type ChannelShares,
  type ChannelStorage,
  type ChannelStore,
  type ChannelSuite,
  type ChannelsClient,
  type ChannelUpdate,
  type ChannelView,
  channels,
  type NewChannel,
  openBrowserChannelStore,
} from "../exchange/modules/channels/client/index.ts";
export {
  type Claim as WindDownClaim,
  type ClaimStatus,
  claimStatus,
  claimsOf,
  parseWindDown,
  sendClaim,
  type WindDown,
} from "../exchange/modules/custody/client/claims.ts";
export type { CustodyTerms } from "../exchange/modules/custody/client/context.ts";
export type { ContractLocation, ContractStage, ContractSummary, EvmProvider } from "../exchange/modules/custody/client/contract.ts";
export type { WithdrawalReceipt, WithdrawalRequest } from "../exchange/modules/custody/client/customer.ts";
export { EvmError, type EvmErrorCode } from "../exchange/modules/custody/client/evm_error.ts";
export type { DepositPage, DepositView, WithdrawalPage, WithdrawalView } from "../exchange/modules/custody/client/history.ts";
export { type CustodyClient, custody } from "../exchange/modules/custody/client/index.ts";
export type { CustodyStatus, OpenWithdrawal, WithdrawalSignatures } from "../exchange/modules/custody/client/reads.ts";
export type { WithheldDeposit } from "../exchange/modules/custody/client/recovery.ts";
export {
  type CustodyWallet,
  custodyWallet,
  type LoggedDeposit,
  type WalletDeposit,
  type WalletDepositStage,
} from "../exchange/modules/custody/client/wallet.ts";
export type { LogReport, WitnessOutcome } from "../exchange/modules/custody/client/witness.ts";
export {
  type GuardLimits,
  type GuardReceipt,
  type GuardsClient,
  guards,
  type ProtectionTerms,
} from "../exchange/modules/guards/client/index.ts";
export type { GuardStatus, GuardsOverview, PauseView, ProtectionView } from "../exchange/modules/guards/client/views.ts";
export type { HiddenAccountView, HiddenMove } from "../exchange/modules/hidden/client/accounts.ts";
export type {
  HiddenKeeper,
  HiddenKeeperEvent,
  HiddenPosition,
  HiddenRenewal,
  HiddenTakeover,
} from "../exchange/modules/hidden/client/bands.ts";
export type { HiddenOptions } from "../exchange/modules/hidden/client/context.ts";
export type { HiddenDeal, HiddenOffer, HiddenProposal, HiddenTerms } from "../exchange/modules/hidden/client/deals.ts";
export { type HiddenClient, type HiddenPoolDetails, hidden, type NewHiddenPool } from "../exchange/modules/hidden/client/index.ts";
export type { HiddenLimit, HiddenOrder } from "../exchange/modules/hidden/client/orders.ts";
export type { HiddenAuctionView, HiddenClaimView, HiddenMemberView, HiddenPoolView } from "../exchange/modules/hidden/client/views.ts";
export {
  type CollateralRequest,
  type CollateralTerms,
  type LendingClient,
  type LendingRequest,
  lending,
} from "../exchange/modules/lending/client/index.ts";
export type { CollateralView, LenderView, LoanView, PoolView, PostedView } from "../exchange/modules/lending/client/views.ts";
export type { MarginDeposit, MarginMove, MarginWithdrawal } from "../exchange/modules/margin/client/accounts.ts";
export type { PerpetualOrder, PerpetualOrderResult } from "../exchange/modules/margin/client/brackets.ts";
export type { FeesView } from "../exchange/modules/margin/client/fees.ts";
export type {
  ContractHourView,
  FundingPaymentView,
  MarginFillView,
  PastTriggerView,
} from "../exchange/modules/margin/client/history_views.ts";
export { type MarginClient, margin } from "../exchange/modules/margin/client/index.ts";
export type { LossesView, LossQuery, LossView } from "../exchange/modules/margin/client/losses.ts";
export type { MarginOrder, MarginOrderResult, TriggerChangeRequest, TriggerRequest } from "../exchange/modules/margin/client/orders.ts";
export type { MarginAccountView } from "../exchange/modules/margin/client/owned.ts";
export { type MarginState, type PositionPreview, type PositionTerms, previewPosition } from "../exchange/modules/margin/client/preview.ts";
export type { ProfitTermsView, WithdrawalsView } from "../exchange/modules/margin/client/profits.ts";
export type { BackstopView, MarginNotice, ProvenPosition, RiskView } from "../exchange/modules/margin/client/reads.ts";
export type { Repayment } from "../exchange/modules/margin/client/repayments.ts";
export type { SegregationView } from "../exchange/modules/margin/client/segregation.ts";
export type { ContractTerms, NewContract } from "../exchange/modules/margin/client/venue.ts";
export type { AccountAtRisk, ContractView, HealthView, PositionView, TriggerView } from "../exchange/modules/margin/client/views.ts";
export type { Expiry } from "../exchange/modules/options/client/context.ts";
export { type ChainFilter, type OptionsClient, options } from "../exchange/modules/options/client/index.ts";
export type { CoverPreview, CoverRequest } from "../exchange/modules/options/client/orders.ts";
export type { NewVault, PutSale, VaultHolding } from "../exchange/modules/options/client/vaults.ts";
export type { NewSeries, SurfaceReport } from "../exchange/modules/options/client/venue.ts";
export type {
  ChainView,
  ExpiryView,
  PortfolioPosition,
  PortfolioView,
  SeriesView,
  UnderlyingGreeks,
  VaultView,
} from "../exchange/modules/options/client/views.ts";
export { type BlackInput, price as blackPrice } from "../exchange/modules/options/wire/black.ts";
export { type Greeks, greeks as blackGreeks, impliedVolatility } from "../exchange/modules/options/wire/greeks.ts";
export { SURFACE_POINTS } from "../exchange/modules/options/wire/series.ts";
export type { FeedChange } from "../exchange/modules/oracles/client/feed_change.ts";
export { type FeedInfo, type FeedView, type IndexView, type OraclesClient, oracles } from "../exchange/modules/oracles/client/index.ts";
export {
  type ProgramArguments,
  type ProgramClient,
  type ProgramDeployment,
  type ProgramMethods,
  type ProgramOutput,
  type ProgramReceipt,
  type ProgramRecord,
  type ProgramTerms,
  type ProgramTrial,
  program,
} from "../exchange/modules/programs/client/index.ts";
export {
  type NewRollup,
  type Rollup,
  type RollupArguments,
  type RollupCallOptions,
  type RollupClaimView,
  type RollupClient,
  type RollupConnectOptions,
  type RollupDetails,
  type RollupOutput,
  type RollupPayments,
  type RollupReceipt,
  type RollupSendOptions,
  type RollupSummary,
  rollup,
} from "../exchange/modules/rollups/client/index.ts";
export {
  type Acceptance,
  type DividendView,
  type NewDividend,
  type NewOffer,
  type OfferView,
  type SettlementClient,
  settlement,
} from "../exchange/modules/settlement/client/index.ts";
export {
  type Statement,
  type StatementEntry,
  type StatementOptions,
  type StatementProof,
  type StatementsClient,
  statements,
} from "../exchange/modules/statements/client/index.ts";
export type { RollupChoice as PrivateRollupChoice } from "../exchange/modules/validity/client/context.ts";
export {
  type PrivateClient,
  type PrivatePaymentOptions,
  type PrivateRollup,
  privateTransfers,
} from "../exchange/modules/validity/client/index.ts";
export type { Operator, OperatorEvent, OperatorRun } from "../exchange/modules/validity/client/operator.ts";
export type { PaymentOutcome, PrivatePayment } from "../exchange/modules/validity/client/payments.ts";
export type { OperatorStore } from "../exchange/modules/validity/client/sheet_book.ts";
export type { PrivateBalance, PrivateDeposit, PrivateExit, PrivateTransfer } from "../exchange/modules/validity/client/wallet.ts";
export { type AnnounceResult, type VenueClient, venue } from "../exchange/modules/venue/client/index.ts";
export type { AnnouncementView, EnactedView, VenueView } from "../exchange/modules/venue/client/views.ts";
export type { TriggerChange } from "../exchange/types/markets/trigger_change.ts";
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
export {
  type AssetInfo,
  type Catalog,
  findAsset,
  findMarket,
  formatGrains,
  formatPrice,
  formatSize,
  type MarketInfo,
  parseGrains,
  parsePrice,
  parseSize,
  type TradedAsset,
} from "./catalog.ts";
export type { ChainTrust } from "./certified_header.ts";
export { type ChainEvent, type FollowEventsOptions, followEvents } from "./events.ts";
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
export { type Client, type ClientExtension, createClient } from "./modules/client.ts";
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
export type { WatchedEvent, WatchOptions } from "./modules/watch.ts";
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
export { type AccountKey, type ChangedKey, type KeyChangeRequest, type RekeyClient, rekey } from "./rekey/index.ts";
export { type AccountChoice, type LapsedAccount, type Lease, type RentClient, type RentStatus, rent } from "./rent/index.ts";
export type { ColdAmount, ColdHoldings, ColdOptions, ReviveOptions } from "./rent/revival.ts";
export { createRpc, type Rpc, type RpcOptions } from "./rpc.ts";
export { feeFor, type SealFlaw, type SealOptions, sealTransaction } from "./seal.ts";
export type { Signer } from "./signer.ts";
export { type FaucetReceipt, type FaucetRequest, testnetAccount } from "./testnet.ts";
export { type Decimal, formatUnits, InputError, parseUnits } from "./units.ts";
export type { Checkpoint } from "./validator_sets.ts";

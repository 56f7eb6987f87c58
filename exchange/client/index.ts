/** The exchange's part of `import "sealstone"`. Its `createClient`, `createRpc` and `followEvents` are the cluster's, with the markets. */

import "./codecs.ts";

export {
  type BlobCode,
  type BlobContent,
  type BlobsClient,
  type BlobView,
  blobs,
  type StoredBlob,
} from "../modules/blobs/client/index.ts";
export {
  createSamplingLightClient as createLightClient,
  type ProvenSampling,
  type SamplingLightClient,
} from "../modules/blobs/client/light.ts";
export type { BlobSample, SampleOptions, Sampling } from "../modules/blobs/client/sampling.ts";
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
} from "../modules/bridges/client/index.ts";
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
} from "../modules/channels/client/index.ts";
export {
  type Claim as WindDownClaim,
  type ClaimStatus,
  claimStatus,
  claimsOf,
  parseWindDown,
  sendClaim,
  type WindDown,
} from "../modules/custody/client/claims.ts";
export type { CustodyTerms } from "../modules/custody/client/context.ts";
export type { ContractLocation, ContractStage, ContractSummary, EvmProvider } from "../modules/custody/client/contract.ts";
export type { WithdrawalReceipt, WithdrawalRequest } from "../modules/custody/client/customer.ts";
export { EvmError, type EvmErrorCode } from "../modules/custody/client/evm_error.ts";
export type { DepositPage, DepositView, WithdrawalPage, WithdrawalView } from "../modules/custody/client/history.ts";
export { type CustodyClient, custody } from "../modules/custody/client/index.ts";
export type { CustodyStatus, OpenWithdrawal, WithdrawalSignatures } from "../modules/custody/client/reads.ts";
export type { WithheldDeposit } from "../modules/custody/client/recovery.ts";
export {
  type CustodyWallet,
  custodyWallet,
  type LoggedDeposit,
  type WalletDeposit,
  type WalletDepositStage,
} from "../modules/custody/client/wallet.ts";
export type { LogReport, WitnessOutcome } from "../modules/custody/client/witness.ts";
export {
  type GuardLimits,
  type GuardReceipt,
  type GuardsClient,
  guards,
  type ProtectionTerms,
} from "../modules/guards/client/index.ts";
export type { GuardStatus, GuardsOverview, PauseView, ProtectionView } from "../modules/guards/client/views.ts";
export type { HiddenAccountView, HiddenMove } from "../modules/hidden/client/accounts.ts";
export type {
  HiddenKeeper,
  HiddenKeeperEvent,
  HiddenPosition,
  HiddenRenewal,
  HiddenTakeover,
} from "../modules/hidden/client/bands.ts";
export type { HiddenOptions } from "../modules/hidden/client/context.ts";
export type { HiddenDeal, HiddenOffer, HiddenProposal, HiddenTerms } from "../modules/hidden/client/deals.ts";
export { type HiddenClient, type HiddenPoolDetails, hidden, type NewHiddenPool } from "../modules/hidden/client/index.ts";
export type { HiddenLimit, HiddenOrder } from "../modules/hidden/client/orders.ts";
export type { HiddenAuctionView, HiddenClaimView, HiddenMemberView, HiddenPoolView } from "../modules/hidden/client/views.ts";
export {
  type CollateralRequest,
  type CollateralTerms,
  type LendingClient,
  type LendingRequest,
  lending,
} from "../modules/lending/client/index.ts";
export type { CollateralView, LenderView, LoanView, PoolView, PostedView } from "../modules/lending/client/views.ts";
export type { MarginDeposit, MarginMove, MarginWithdrawal } from "../modules/margin/client/accounts.ts";
export type { PerpetualOrder, PerpetualOrderResult } from "../modules/margin/client/brackets.ts";
export type { FeesView } from "../modules/margin/client/fees.ts";
export type {
  ContractHourView,
  FundingPaymentView,
  MarginFillView,
  PastTriggerView,
} from "../modules/margin/client/history_views.ts";
export { type MarginClient, margin } from "../modules/margin/client/index.ts";
export type { LossesView, LossQuery, LossView } from "../modules/margin/client/losses.ts";
export type { MarginOrder, MarginOrderResult, TriggerChangeRequest, TriggerRequest } from "../modules/margin/client/orders.ts";
export type { MarginAccountView } from "../modules/margin/client/owned.ts";
export { type MarginState, type PositionPreview, type PositionTerms, previewPosition } from "../modules/margin/client/preview.ts";
export type { ProfitTermsView, WithdrawalsView } from "../modules/margin/client/profits.ts";
export type { BackstopView, MarginNotice, ProvenPosition, RiskView } from "../modules/margin/client/reads.ts";
export type { Repayment } from "../modules/margin/client/repayments.ts";
export type { SegregationView } from "../modules/margin/client/segregation.ts";
export type { ContractTerms, NewContract } from "../modules/margin/client/venue.ts";
export type { AccountAtRisk, ContractView, HealthView, PositionView, TriggerView } from "../modules/margin/client/views.ts";
export type { Expiry } from "../modules/options/client/context.ts";
export { type ChainFilter, type OptionsClient, options } from "../modules/options/client/index.ts";
export type { CoverPreview, CoverRequest } from "../modules/options/client/orders.ts";
export type { NewVault, PutSale, VaultHolding } from "../modules/options/client/vaults.ts";
export type { NewSeries, SurfaceReport } from "../modules/options/client/venue.ts";
export type {
  ChainView,
  ExpiryView,
  PortfolioPosition,
  PortfolioView,
  SeriesView,
  UnderlyingGreeks,
  VaultView,
} from "../modules/options/client/views.ts";
export { type BlackInput, price as blackPrice } from "../modules/options/wire/black.ts";
export { type Greeks, greeks as blackGreeks, impliedVolatility } from "../modules/options/wire/greeks.ts";
export { SURFACE_POINTS } from "../modules/options/wire/series.ts";
export type { FeedChange } from "../modules/oracles/client/feed_change.ts";
export { type FeedInfo, type FeedView, type IndexView, type OraclesClient, oracles } from "../modules/oracles/client/index.ts";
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
} from "../modules/programs/client/index.ts";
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
} from "../modules/rollups/client/index.ts";
export {
  type Acceptance,
  type DividendView,
  type NewDividend,
  type NewOffer,
  type OfferView,
  type SettlementClient,
  settlement,
} from "../modules/settlement/client/index.ts";
export {
  type Statement,
  type StatementEntry,
  type StatementOptions,
  type StatementProof,
  type StatementsClient,
  statements,
} from "../modules/statements/client/index.ts";
export type { RollupChoice as PrivateRollupChoice } from "../modules/validity/client/context.ts";
export {
  type PrivateClient,
  type PrivatePaymentOptions,
  type PrivateRollup,
  privateTransfers,
} from "../modules/validity/client/index.ts";
export type { Operator, OperatorEvent, OperatorRun } from "../modules/validity/client/operator.ts";
export type { PaymentOutcome, PrivatePayment } from "../modules/validity/client/payments.ts";
export type { OperatorStore } from "../modules/validity/client/sheet_book.ts";
export type { PrivateBalance, PrivateDeposit, PrivateExit, PrivateTransfer } from "../modules/validity/client/wallet.ts";
export { type AnnounceResult, type VenueClient, venue } from "../modules/venue/client/index.ts";
export type { AnnouncementView, EnactedView, VenueView } from "../modules/venue/client/views.ts";
export type { TriggerChange } from "../types/markets/trigger_change.ts";
export {
  type Catalog,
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
export { type Client, type ClientExtension, createClient, type WatchedEvent, type WatchOptions } from "./client.ts";
export { type ChainEvent, type FollowEventsOptions, followEvents } from "./events.ts";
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
} from "./market_answers.ts";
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
} from "./market_operations.ts";
export { type OrderPreview, previewOrder } from "./market_preview.ts";
export {
  type MarketProofFlaw,
  type ProvenEvent,
  type ProvenHolding,
  type ProvenMarket,
  verifyFill,
  verifyHoldings,
  verifyMarketEvent,
  verifyOpenOrder,
  verifySlot,
} from "./market_proof.ts";
export { createRpc, type ExchangeRpc as Rpc } from "./market_rpc.ts";
export type { Amendment } from "./markets/amend.ts";
export type { CancelAfterRequest, CancelAfterResult } from "./markets/cancel_after.ts";
export type { TradingFeatures } from "./markets/features.ts";
export type { HistoryQuery } from "./markets/history.ts";
export type { AgentView, PastOrderView, TradeView, TradingHistory } from "./markets/history_views.ts";
export type { IcebergProgress, IcebergRequest } from "./markets/iceberg.ts";
export { type MarketsClient, markets } from "./markets/index.ts";
export type { OrderRequest, OrderResult } from "./markets/orders.ts";
export type { QuoteRequest, QuoteResult } from "./markets/quotes.ts";
export type { NewAsset, NewMarket } from "./markets/venue.ts";
export type {
  BookView,
  CandleView,
  FillView,
  HoldingView,
  MarketView,
  OpenOrderView,
  OrderView,
  TickerView,
} from "./markets/views.ts";
export { rekey } from "./rekey/index.ts";
export type { FollowedMove, FollowMovesOptions } from "./shards/follow.ts";
export { type ShardsClient, type ShardsView, type ShardTransfer, shards } from "./shards/index.ts";
export type { AnnouncedMove, MoveOutcome, MoveRequest } from "./shards/moves.ts";
export {
  createTrader,
  type ReportedTrade,
  type TradeFlaw,
  type TradeResult,
  type Trader,
  type TraderOptions,
} from "./trader.ts";
export type { TradeProof } from "./trader_proof.ts";

/** `sealstone/channels`: the store, the provider and the watchtower of state channels, for programs on Node and Deno. */

export type { ProviderEvent, QuoteQuestion } from "../client/provider.ts";
export type { TowerEvent } from "../client/tower.ts";
export { type FileChannelStore, openChannelStore } from "../node/file_store.ts";
export type { ChannelPrices } from "./prices.ts";
export {
  nativeSuite,
  type ProviderSettings,
  type RunningService,
  type ServiceSettings,
  startProvider,
  startTower,
} from "./services.ts";

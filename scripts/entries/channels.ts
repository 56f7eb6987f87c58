/** `sealstone/channels`: the store, the provider and the watchtower of state channels, for programs on Node and Deno. */

export type { ProviderEvent, QuoteQuestion } from "../../modules/channels/client/provider.ts";
export type { TowerEvent } from "../../modules/channels/client/tower.ts";
export type { ChannelPrices } from "../../modules/channels/commands/prices.ts";
export {
  nativeSuite,
  type ProviderSettings,
  type RunningService,
  type ServiceSettings,
  startProvider,
  startTower,
} from "../../modules/channels/commands/services.ts";
export { type FileChannelStore, openChannelStore } from "../../modules/channels/node/file_store.ts";

/** `sealstone/custody`: deploys the custody contract, and runs witnesses, relayers and watchers, in programs on Node and Deno. It needs the
 *  optional peer viem. A customer's side is `custody` and `custodyWallet` of the SDK. */

export { auditCustody, type CustodyAudit } from "./evm/audit.ts";
export { ownerCalls } from "./evm/calls.ts";
export { deployCustody, type NewCustodyContract } from "./evm/deploy.ts";
export { type EvmProviderOptions, evmProvider } from "./evm/provider.ts";
export { createRelayer } from "./evm/relayer.ts";
export { runService, type Service, type ServiceOptions } from "./evm/service.ts";
export { type EvmSigner, evmSigner, withEvmSigner } from "./evm/signer.ts";
export { createWatcher, type WatcherOptions } from "./evm/watcher.ts";
export { createWitness } from "./evm/witness.ts";
export { type FoundTransfers, findTransfers } from "./find/search.ts";

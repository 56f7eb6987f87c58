/** The entries of the exchange's modules. Nothing of a module is imported until a chain or a user names it (NM2). */

import type { Deferred } from "../node/modules/entry.ts";
import { markets as marketsApi } from "../types/markets/declaration.ts";
import type { ModuleEntry } from "./entry.ts";
import * as heads from "./exchange_heads.ts";
import type { STAND_INS } from "./exchange_stand_ins.ts";

type Entry = Deferred<ModuleEntry>;

const standInOf = (name: keyof typeof STAND_INS) => async () => (await import("./exchange_stand_ins.ts")).STAND_INS[name];

export const markets: Entry = {
  api: heads.markets,
  placed: marketsApi,
  declaration: async () => marketsApi,
  standIn: standInOf("markets"),
  state: () => import("../exchange/modules/markets/state/index.ts"),
  node: () => import("../exchange/modules/markets/node/index.ts"),
  history: () => import("../exchange/modules/markets/node/keeper.ts"),
  sim: () => import("../exchange/modules/markets/sim/index.ts"),
  testnet: () => import("../exchange/modules/markets/sim/testnet/index.ts"),
  commands: () => import("../exchange/modules/markets/commands/index.ts"),
  changes: () => import("../exchange/modules/markets/commands/venue_changes.ts"),
  section: () => import("../exchange/modules/markets/commands/venue_section.ts"),
  template: () => import("../exchange/venue_file/template_markets.ts"),
};

export const venue: Entry = {
  api: heads.venue,
  declaration: async () => (await import("../exchange/modules/venue/api.ts")).venue,
  standIn: standInOf("venue"),
  state: () => import("../exchange/modules/venue/state/index.ts"),
  node: () => import("../exchange/modules/venue/node.ts"),
  sim: () => import("../exchange/modules/venue/sim/index.ts"),
  testnet: () => import("../exchange/modules/venue/sim/testnet/index.ts"),
  commands: () => import("../exchange/modules/venue/commands/index.ts"),
  changes: () => import("../exchange/modules/venue/commands/venue_changes.ts"),
  section: () => import("../exchange/modules/venue/commands/venue_section.ts"),
};

export const oracles: Entry = {
  api: heads.oracles,
  declaration: async () => (await import("../exchange/modules/oracles/api.ts")).oracles,
  state: () => import("../exchange/modules/oracles/state/index.ts"),
  node: () => import("../exchange/modules/oracles/node/index.ts"),
  sim: () => import("../exchange/modules/oracles/sim/index.ts"),
  testnet: () => import("../exchange/modules/oracles/sim/testnet/index.ts"),
  commands: () => import("../exchange/modules/oracles/commands/index.ts"),
  changes: () => import("../exchange/modules/oracles/commands/venue_changes.ts"),
  section: () => import("../exchange/modules/oracles/commands/venue_section.ts"),
};

export const margin: Entry = {
  api: heads.margin,
  declaration: async () => (await import("../exchange/modules/margin/api.ts")).margin,
  standIn: standInOf("margin"),
  state: () => import("../exchange/modules/margin/state/index.ts"),
  sim: () => import("../exchange/modules/margin/sim/index.ts"),
  node: () => import("../exchange/modules/margin/node/index.ts"),
  history: () => import("../exchange/modules/margin/node/keeper.ts"),
  testnet: () => import("../exchange/modules/margin/sim/testnet/index.ts"),
  commands: () => import("../exchange/modules/margin/commands/index.ts"),
  changes: () => import("../exchange/modules/margin/commands/venue_changes.ts"),
  section: () => import("../exchange/modules/margin/commands/venue_section.ts"),
};

export const options: Entry = {
  api: heads.options,
  declaration: async () => (await import("../exchange/modules/options/api.ts")).options,
  state: () => import("../exchange/modules/options/state/index.ts"),
  node: () => import("../exchange/modules/options/node.ts"),
  testnet: () => import("../exchange/modules/options/sim/testnet/index.ts"),
  commands: () => import("../exchange/modules/options/commands/index.ts"),
  sim: () => import("../exchange/modules/options/sim/index.ts"),
};

export const lending: Entry = {
  api: heads.lending,
  declaration: async () => (await import("../exchange/modules/lending/api.ts")).lending,
  state: () => import("../exchange/modules/lending/state/index.ts"),
  node: () => import("../exchange/modules/lending/node.ts"),
  sim: () => import("../exchange/modules/lending/sim/index.ts"),
  testnet: () => import("../exchange/modules/lending/sim/testnet/index.ts"),
  commands: () => import("../exchange/modules/lending/commands/index.ts"),
  changes: () => import("../exchange/modules/lending/commands/venue_changes.ts"),
};

export const guards: Entry = {
  api: heads.guards,
  declaration: async () => (await import("../exchange/modules/guards/api.ts")).guards,
  state: () => import("../exchange/modules/guards/state/index.ts"),
  node: () => import("../exchange/modules/guards/node.ts"),
  sim: () => import("../exchange/modules/guards/sim/index.ts"),
  testnet: () => import("../exchange/modules/guards/sim/testnet/index.ts"),
  commands: () => import("../exchange/modules/guards/commands/index.ts"),
  changes: () => import("../exchange/modules/guards/commands/venue_changes.ts"),
  section: () => import("../exchange/modules/guards/commands/venue_section.ts"),
};

export const settlement: Entry = {
  api: heads.settlement,
  declaration: async () => (await import("../exchange/modules/settlement/api.ts")).settlement,
  state: () => import("../exchange/modules/settlement/state/index.ts"),
  node: () => import("../exchange/modules/settlement/node.ts"),
  sim: () => import("../exchange/modules/settlement/sim/index.ts"),
  testnet: () => import("../exchange/modules/settlement/sim/testnet/index.ts"),
  commands: () => import("../exchange/modules/settlement/commands/index.ts"),
};

export const statements: Entry = {
  api: heads.statements,
  declaration: async () => (await import("../exchange/modules/statements/api.ts")).statements,
  state: () => import("../exchange/modules/statements/state/index.ts"),
  node: () => import("../exchange/modules/statements/node.ts"),
  sim: () => import("../exchange/modules/statements/sim/index.ts"),
  testnet: () => import("../exchange/modules/statements/sim/testnet/index.ts"),
  commands: () => import("../exchange/modules/statements/commands/index.ts"),
};

export const bridges: Entry = {
  api: heads.bridges,
  declaration: async () => (await import("../exchange/modules/bridges/api.ts")).bridges,
  standIn: standInOf("bridges"),
  state: () => import("../exchange/modules/bridges/state/index.ts"),
  sim: () => import("../exchange/modules/bridges/sim/index.ts"),
  testnet: () => import("../exchange/modules/bridges/sim/testnet/index.ts"),
  node: () => import("../exchange/modules/bridges/node/index.ts"),
  commands: () => import("../exchange/modules/bridges/commands/index.ts"),
};

export const blobs: Entry = {
  api: heads.blobs,
  declaration: async () => (await import("../exchange/modules/blobs/api.ts")).blobs,
  standIn: standInOf("blobs"),
  state: () => import("../exchange/modules/blobs/state/index.ts"),
  node: () => import("../exchange/modules/blobs/node/index.ts"),
  sim: () => import("../exchange/modules/blobs/sim/index.ts"),
  testnet: () => import("../exchange/modules/blobs/sim/testnet/index.ts"),
  chaos: () => import("../exchange/modules/blobs/sim/testnet/chaos.ts"),
  commands: () => import("../exchange/modules/blobs/commands.ts"),
};

export const shards: Entry = {
  api: heads.shards,
  declaration: async () => (await import("../exchange/modules/shards/api.ts")).shards,
  standIn: standInOf("shards"),
  state: () => import("../exchange/modules/shards/state/index.ts"),
  sim: () => import("../exchange/modules/shards/sim/index.ts"),
  node: () => import("../exchange/modules/shards/node/index.ts"),
  testnet: () => import("../exchange/modules/shards/sim/testnet/index.ts"),
  chaos: () => import("../exchange/modules/shards/sim/testnet/chaos.ts"),
  commands: () => import("../exchange/modules/shards/commands/index.ts"),
};

export const programs: Entry = {
  api: heads.programs,
  declaration: async () => (await import("../exchange/modules/programs/api.ts")).programs,
  state: () => import("../exchange/modules/programs/state/index.ts"),
  sim: () => import("../exchange/modules/programs/sim/index.ts"),
  testnet: () => import("../exchange/modules/programs/sim/testnet/index.ts"),
  chaos: () => import("../exchange/modules/programs/sim/testnet/chaos.ts"),
  commands: () => import("../exchange/modules/programs/commands/index.ts"),
};

export const channels: Entry = {
  api: heads.channels,
  declaration: async () => (await import("../exchange/modules/channels/api.ts")).channels,
  state: () => import("../exchange/modules/channels/state/index.ts"),
  sim: () => import("../exchange/modules/channels/sim/index.ts"),
  testnet: () => import("../exchange/modules/channels/sim/testnet/index.ts"),
  chaos: () => import("../exchange/modules/channels/sim/testnet/chaos.ts"),
  commands: () => import("../exchange/modules/channels/commands/index.ts"),
};

export const rollups: Entry = {
  api: heads.rollups,
  declaration: async () => (await import("../exchange/modules/rollups/api.ts")).rollups,
  standIn: standInOf("rollups"),
  state: () => import("../exchange/modules/rollups/state/index.ts"),
  node: () => import("../exchange/modules/rollups/node/index.ts"),
  history: () => import("../exchange/modules/rollups/node/keeper.ts"),
  sim: () => import("../exchange/modules/rollups/sim/index.ts"),
  testnet: () => import("../exchange/modules/rollups/sim/testnet/index.ts"),
  chaos: () => import("../exchange/modules/rollups/sim/testnet/chaos.ts"),
  commands: () => import("../exchange/modules/rollups/commands/index.ts"),
};

export const validityV1: Entry = {
  api: heads.validityV1,
  declaration: async () => (await import("../exchange/modules/validity/api.ts")).validityV1,
  state: () => import("../exchange/modules/validity/earlier/version_1.ts"),
  sim: () => import("../exchange/modules/validity/sim/version_1.ts"),
};

export const validity: Entry = {
  api: heads.validity,
  declaration: async () => (await import("../exchange/modules/validity/api.ts")).validity,
  state: () => import("../exchange/modules/validity/state/index.ts"),
  node: () => import("../exchange/modules/validity/node/index.ts"),
  sim: () => import("../exchange/modules/validity/sim/index.ts"),
  testnet: () => import("../exchange/modules/validity/sim/testnet/index.ts"),
  chaos: () => import("../exchange/modules/validity/sim/testnet/chaos.ts"),
  commands: () => import("../exchange/modules/validity/commands/index.ts"),
};

export const hiddenV1: Entry = {
  api: heads.hiddenV1,
  declaration: async () => (await import("../exchange/modules/hidden/api.ts")).hiddenV1,
  state: () => import("../exchange/modules/hidden/earlier/version_1.ts"),
  sim: () => import("../exchange/modules/hidden/sim/version_1.ts"),
};

export const hidden: Entry = {
  api: heads.hidden,
  declaration: async () => (await import("../exchange/modules/hidden/api.ts")).hidden,
  state: () => import("../exchange/modules/hidden/state/index.ts"),
  testnet: () => import("../exchange/modules/hidden/sim/testnet/index.ts"),
  chaos: () => import("../exchange/modules/hidden/sim/testnet/chaos.ts"),
  commands: () => import("../exchange/modules/hidden/commands/index.ts"),
  changes: () => import("../exchange/modules/hidden/commands/venue_changes.ts"),
  node: () => import("../exchange/modules/hidden/node/index.ts"),
  sim: () => import("../exchange/modules/hidden/sim/index.ts"),
};

export const custody: Entry = {
  api: heads.custody,
  declaration: async () => (await import("../exchange/modules/custody/api.ts")).custody,
  state: () => import("../exchange/modules/custody/state/index.ts"),
  node: () => import("../exchange/modules/custody/node/index.ts"),
  sim: () => import("../exchange/modules/custody/sim/index.ts"),
  testnet: () => import("../exchange/modules/custody/sim/testnet/index.ts"),
  chaos: () => import("../exchange/modules/custody/sim/testnet/chaos.ts"),
  commands: () => import("../exchange/modules/custody/commands/index.ts"),
  changes: () => import("../exchange/modules/custody/commands/venue_changes.ts"),
  section: () => import("../exchange/modules/custody/commands/venue_section.ts"),
};

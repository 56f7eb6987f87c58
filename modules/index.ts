/** The modules of this release, in the order in which their hooks run. A new module adds one entry here. All parts but `api` are imported
 *  lazily, so a program loads only what it uses. */

import type { SimulatorModuleEntry } from "../chaos/module_sim.ts";
import type { CommandsEntry } from "../command/sdk/commands.ts";
import type { ChangesEntry } from "../exchange/command/sdk/venue_changes.ts";
import { blobs } from "../exchange/modules/blobs/api.ts";
import { bridges } from "../exchange/modules/bridges/api.ts";
import { channels } from "../exchange/modules/channels/api.ts";
import { custody } from "../exchange/modules/custody/api.ts";
import { guards } from "../exchange/modules/guards/api.ts";
import { hidden, hiddenV1 } from "../exchange/modules/hidden/api.ts";
import { lending } from "../exchange/modules/lending/api.ts";
import { margin } from "../exchange/modules/margin/api.ts";
import { markets } from "../exchange/modules/markets/api.ts";
import { options } from "../exchange/modules/options/api.ts";
import { oracles } from "../exchange/modules/oracles/api.ts";
import { programs } from "../exchange/modules/programs/api.ts";
import { rollups } from "../exchange/modules/rollups/api.ts";
import { settlement } from "../exchange/modules/settlement/api.ts";
import { shards } from "../exchange/modules/shards/api.ts";
import { statements } from "../exchange/modules/statements/api.ts";
import { validity, validityV1 } from "../exchange/modules/validity/api.ts";
import { venue } from "../exchange/modules/venue/api.ts";
import type { VenueModuleEntry } from "../exchange/venue_file/venue.ts";
import type { NodeModuleEntry } from "../node/modules/entry.ts";
import type { TestnetModuleEntry } from "../testnet/modules/module_testnet.ts";
import type { ChaosEntry } from "../testnet/scenarios/process_scenarios/all.ts";
import { builders } from "./builders/api.ts";
import { fastFinality } from "./fast_finality/api.ts";
import { fees } from "./fees/api.ts";
import { members } from "./members/api.ts";
import { namespaces } from "./namespaces/api.ts";
import { rekey } from "./rekey/api.ts";
import { rent } from "./rent/api.ts";
import { REVISION_MODULES, revision } from "./revision/api.ts";
import { symbols } from "./symbols/api.ts";

export type ModuleEntry = NodeModuleEntry &
  CommandsEntry &
  SimulatorModuleEntry &
  TestnetModuleEntry &
  ChaosEntry &
  VenueModuleEntry &
  ChangesEntry;

export const MODULES: readonly ModuleEntry[] = [
  {
    api: markets,
    state: () => import("../exchange/modules/markets/state/index.ts"),
    node: () => import("../exchange/modules/markets/node/index.ts"),
    history: () => import("../exchange/modules/markets/node/keeper.ts"),
    sim: () => import("../exchange/modules/markets/sim/index.ts"),
    testnet: () => import("../exchange/modules/markets/sim/testnet/index.ts"),
    commands: () => import("../exchange/modules/markets/commands/index.ts"),
    changes: () => import("../exchange/modules/markets/commands/venue_changes.ts"),
    section: () => import("../exchange/modules/markets/commands/venue_section.ts"),
  },
  {
    api: members,
    state: () => import("./members/state/index.ts"),
    node: () => import("./members/node.ts"),
    sim: () => import("./members/sim/index.ts"),
    commands: () => import("./members/commands/index.ts"),
    changes: () => import("../exchange/venue_file/modules/members_changes.ts"),
  },
  {
    api: builders,
    state: () => import("./builders/state/index.ts"),
    node: () => import("./builders/node.ts"),
    sim: () => import("./builders/sim/index.ts"),
    commands: () => import("./builders/commands/index.ts"),
    changes: () => import("../exchange/venue_file/modules/builders_changes.ts"),
  },
  {
    api: symbols,
    state: () => import("./symbols/state/index.ts"),
    node: () => import("./symbols/node.ts"),
    sim: () => import("./symbols/sim/index.ts"),
    testnet: () => import("./symbols/sim/testnet/index.ts"),
    commands: () => import("./symbols/commands/index.ts"),
    changes: () => import("../exchange/venue_file/modules/symbols_changes.ts"),
    section: () => import("../exchange/venue_file/modules/symbols_section.ts"),
  },
  {
    api: venue,
    state: () => import("../exchange/modules/venue/state/index.ts"),
    node: () => import("../exchange/modules/venue/node.ts"),
    sim: () => import("../exchange/modules/venue/sim/index.ts"),
    testnet: () => import("../exchange/modules/venue/sim/testnet/index.ts"),
    commands: () => import("../exchange/modules/venue/commands/index.ts"),
    changes: () => import("../exchange/modules/venue/commands/venue_changes.ts"),
    section: () => import("../exchange/modules/venue/commands/venue_section.ts"),
  },
  {
    api: oracles,
    state: () => import("../exchange/modules/oracles/state/index.ts"),
    node: () => import("../exchange/modules/oracles/node/index.ts"),
    sim: () => import("../exchange/modules/oracles/sim/index.ts"),
    testnet: () => import("../exchange/modules/oracles/sim/testnet/index.ts"),
    commands: () => import("../exchange/modules/oracles/commands/index.ts"),
    changes: () => import("../exchange/modules/oracles/commands/venue_changes.ts"),
    section: () => import("../exchange/modules/oracles/commands/venue_section.ts"),
  },
  {
    api: margin,
    state: () => import("../exchange/modules/margin/state/index.ts"),
    sim: () => import("../exchange/modules/margin/sim/index.ts"),
    node: () => import("../exchange/modules/margin/node/index.ts"),
    history: () => import("../exchange/modules/margin/node/keeper.ts"),
    testnet: () => import("../exchange/modules/margin/sim/testnet/index.ts"),
    commands: () => import("../exchange/modules/margin/commands/index.ts"),
    changes: () => import("../exchange/modules/margin/commands/venue_changes.ts"),
    section: () => import("../exchange/modules/margin/commands/venue_section.ts"),
  },
  {
    api: options,
    state: () => import("../exchange/modules/options/state/index.ts"),
    node: () => import("../exchange/modules/options/node.ts"),
    testnet: () => import("../exchange/modules/options/sim/testnet/index.ts"),
    commands: () => import("../exchange/modules/options/commands/index.ts"),
    sim: () => import("../exchange/modules/options/sim/index.ts"),
  },
  {
    api: lending,
    state: () => import("../exchange/modules/lending/state/index.ts"),
    node: () => import("../exchange/modules/lending/node.ts"),
    sim: () => import("../exchange/modules/lending/sim/index.ts"),
    testnet: () => import("../exchange/modules/lending/sim/testnet/index.ts"),
    commands: () => import("../exchange/modules/lending/commands/index.ts"),
    changes: () => import("../exchange/modules/lending/commands/venue_changes.ts"),
  },
  {
    api: guards,
    state: () => import("../exchange/modules/guards/state/index.ts"),
    node: () => import("../exchange/modules/guards/node.ts"),
    sim: () => import("../exchange/modules/guards/sim/index.ts"),
    testnet: () => import("../exchange/modules/guards/sim/testnet/index.ts"),
    commands: () => import("../exchange/modules/guards/commands/index.ts"),
    changes: () => import("../exchange/modules/guards/commands/venue_changes.ts"),
    section: () => import("../exchange/modules/guards/commands/venue_section.ts"),
  },
  {
    api: rent,
    isPrivileged: true,
    state: () => import("./rent/state/index.ts"),
    node: () => import("./rent/node.ts"),
    sim: () => import("./rent/sim/index.ts"),
    testnet: () => import("./rent/sim/testnet/index.ts"),
    commands: () => import("./rent/commands/index.ts"),
  },
  {
    api: fees,
    state: () => import("./fees/state/index.ts"),
    node: () => import("./fees/node/index.ts"),
    sim: () => import("./fees/sim/index.ts"),
    testnet: () => import("./fees/sim/testnet/index.ts"),
    chaos: () => import("./fees/sim/testnet/chaos.ts"),
    commands: () => import("./fees/commands/index.ts"),
    changes: () => import("../exchange/venue_file/modules/fees_changes.ts"),
    section: () => import("../exchange/venue_file/modules/fees_section.ts"),
  },
  {
    api: settlement,
    state: () => import("../exchange/modules/settlement/state/index.ts"),
    node: () => import("../exchange/modules/settlement/node.ts"),
    sim: () => import("../exchange/modules/settlement/sim/index.ts"),
    testnet: () => import("../exchange/modules/settlement/sim/testnet/index.ts"),
    commands: () => import("../exchange/modules/settlement/commands/index.ts"),
  },
  {
    api: namespaces,
    state: () => import("./namespaces/state/index.ts"),
    node: () => import("./namespaces/node/index.ts"),
    history: () => import("./namespaces/node/keeper.ts"),
    sim: () => import("./namespaces/sim/index.ts"),
    testnet: () => import("./namespaces/sim/testnet/index.ts"),
    commands: () => import("./namespaces/commands.ts"),
  },
  {
    api: statements,
    state: () => import("../exchange/modules/statements/state/index.ts"),
    node: () => import("../exchange/modules/statements/node.ts"),
    sim: () => import("../exchange/modules/statements/sim/index.ts"),
    testnet: () => import("../exchange/modules/statements/sim/testnet/index.ts"),
    commands: () => import("../exchange/modules/statements/commands/index.ts"),
  },
  {
    api: bridges,
    state: () => import("../exchange/modules/bridges/state/index.ts"),
    sim: () => import("../exchange/modules/bridges/sim/index.ts"),
    testnet: () => import("../exchange/modules/bridges/sim/testnet/index.ts"),
    node: () => import("../exchange/modules/bridges/node/index.ts"),
    commands: () => import("../exchange/modules/bridges/commands/index.ts"),
  },
  {
    api: blobs,
    state: () => import("../exchange/modules/blobs/state/index.ts"),
    node: () => import("../exchange/modules/blobs/node/index.ts"),
    sim: () => import("../exchange/modules/blobs/sim/index.ts"),
    testnet: () => import("../exchange/modules/blobs/sim/testnet/index.ts"),
    chaos: () => import("../exchange/modules/blobs/sim/testnet/chaos.ts"),
    commands: () => import("../exchange/modules/blobs/commands.ts"),
  },
  {
    api: shards,
    state: () => import("../exchange/modules/shards/state/index.ts"),
    sim: () => import("../exchange/modules/shards/sim/index.ts"),
    node: () => import("../exchange/modules/shards/node/index.ts"),
    testnet: () => import("../exchange/modules/shards/sim/testnet/index.ts"),
    chaos: () => import("../exchange/modules/shards/sim/testnet/chaos.ts"),
    commands: () => import("../exchange/modules/shards/commands/index.ts"),
  },
  {
    api: programs,
    state: () => import("../exchange/modules/programs/state/index.ts"),
    sim: () => import("../exchange/modules/programs/sim/index.ts"),
    testnet: () => import("../exchange/modules/programs/sim/testnet/index.ts"),
    chaos: () => import("../exchange/modules/programs/sim/testnet/chaos.ts"),
    commands: () => import("../exchange/modules/programs/commands/index.ts"),
  },
  {
    api: channels,
    state: () => import("../exchange/modules/channels/state/index.ts"),
    sim: () => import("../exchange/modules/channels/sim/index.ts"),
    testnet: () => import("../exchange/modules/channels/sim/testnet/index.ts"),
    chaos: () => import("../exchange/modules/channels/sim/testnet/chaos.ts"),
    commands: () => import("../exchange/modules/channels/commands/index.ts"),
  },
  {
    api: rollups,
    state: () => import("../exchange/modules/rollups/state/index.ts"),
    node: () => import("../exchange/modules/rollups/node/index.ts"),
    history: () => import("../exchange/modules/rollups/node/keeper.ts"),
    sim: () => import("../exchange/modules/rollups/sim/index.ts"),
    testnet: () => import("../exchange/modules/rollups/sim/testnet/index.ts"),
    chaos: () => import("../exchange/modules/rollups/sim/testnet/chaos.ts"),
    commands: () => import("../exchange/modules/rollups/commands/index.ts"),
  },
  {
    api: validityV1,
    state: () => import("../exchange/modules/validity/earlier/version_1.ts"),
    sim: () => import("../exchange/modules/validity/sim/version_1.ts"),
  },
  {
    api: validity,
    state: () => import("../exchange/modules/validity/state/index.ts"),
    node: () => import("../exchange/modules/validity/node/index.ts"),
    sim: () => import("../exchange/modules/validity/sim/index.ts"),
    testnet: () => import("../exchange/modules/validity/sim/testnet/index.ts"),
    chaos: () => import("../exchange/modules/validity/sim/testnet/chaos.ts"),
    commands: () => import("../exchange/modules/validity/commands/index.ts"),
  },
  {
    api: hiddenV1,
    state: () => import("../exchange/modules/hidden/earlier/version_1.ts"),
    sim: () => import("../exchange/modules/hidden/sim/version_1.ts"),
  },
  {
    api: hidden,
    state: () => import("../exchange/modules/hidden/state/index.ts"),
    testnet: () => import("../exchange/modules/hidden/sim/testnet/index.ts"),
    chaos: () => import("../exchange/modules/hidden/sim/testnet/chaos.ts"),
    commands: () => import("../exchange/modules/hidden/commands/index.ts"),
    changes: () => import("../exchange/modules/hidden/commands/venue_changes.ts"),
    node: () => import("../exchange/modules/hidden/node/index.ts"),
    sim: () => import("../exchange/modules/hidden/sim/index.ts"),
  },
  {
    api: custody,
    state: () => import("../exchange/modules/custody/state/index.ts"),
    node: () => import("../exchange/modules/custody/node/index.ts"),
    sim: () => import("../exchange/modules/custody/sim/index.ts"),
    testnet: () => import("../exchange/modules/custody/sim/testnet/index.ts"),
    chaos: () => import("../exchange/modules/custody/sim/testnet/chaos.ts"),
    commands: () => import("../exchange/modules/custody/commands/index.ts"),
    changes: () => import("../exchange/modules/custody/commands/venue_changes.ts"),
    section: () => import("../exchange/modules/custody/commands/venue_section.ts"),
  },
  {
    api: rekey,
    state: () => import("./rekey/state/index.ts"),
    sim: () => import("./rekey/sim/index.ts"),
    commands: () => import("./rekey/commands/index.ts"),
    section: () => import("../exchange/venue_file/modules/rekey_section.ts"),
  },
  { api: fastFinality, state: () => import("./fast_finality/state/index.ts") },
  ...REVISION_MODULES.slice(0, -1).map((api) => ({
    api,
    state: async () => ({ state: (await import("./revision/state/index.ts")).revisionStateOf(api.version) }),
  })),
  {
    api: revision,
    state: () => import("./revision/state/index.ts"),
    sim: () => import("./revision/sim/index.ts"),
    commands: () => import("./revision/commands.ts"),
  },
];

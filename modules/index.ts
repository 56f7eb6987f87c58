/** The modules of this release, in the order in which their hooks run. A new module adds one entry here. All parts but `api` are imported
 *  lazily, so a program loads only what it uses. */

import type { SimulatorModuleEntry } from "../chaos/module_sim.ts";
import type { CommandsEntry } from "../node/cli/commands.ts";
import type { ChangesEntry } from "../node/cli/venue_changes.ts";
import type { NodeModuleEntry } from "../node/modules/entry.ts";
import type { VenueModuleEntry } from "../node/venue_file/venue.ts";
import type { TestnetModuleEntry } from "../testnet/modules/module_testnet.ts";
import type { ChaosEntry } from "../testnet/scenarios/process_scenarios/all.ts";
import { blobs } from "./blobs/api.ts";
import { bridges } from "./bridges/api.ts";
import { builders } from "./builders/api.ts";
import { channels } from "./channels/api.ts";
import { custody } from "./custody/api.ts";
import { fastFinality } from "./fast_finality/api.ts";
import { fees } from "./fees/api.ts";
import { guards } from "./guards/api.ts";
import { hidden, hiddenV1 } from "./hidden/api.ts";
import { lending } from "./lending/api.ts";
import { margin } from "./margin/api.ts";
import { markets } from "./markets/api.ts";
import { members } from "./members/api.ts";
import { namespaces } from "./namespaces/api.ts";
import { options } from "./options/api.ts";
import { oracles } from "./oracles/api.ts";
import { programs } from "./programs/api.ts";
import { rekey } from "./rekey/api.ts";
import { rent } from "./rent/api.ts";
import { REVISION_MODULES, revision } from "./revision/api.ts";
import { rollups } from "./rollups/api.ts";
import { settlement } from "./settlement/api.ts";
import { shards } from "./shards/api.ts";
import { statements } from "./statements/api.ts";
import { symbols } from "./symbols/api.ts";
import { validity, validityV1 } from "./validity/api.ts";
import { venue } from "./venue/api.ts";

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
    state: () => import("./markets/state/index.ts"),
    node: () => import("./markets/node/index.ts"),
    history: () => import("./markets/node/keeper.ts"),
    sim: () => import("./markets/sim/index.ts"),
    testnet: () => import("./markets/sim/testnet/index.ts"),
    commands: () => import("./markets/commands/index.ts"),
    changes: () => import("./markets/commands/venue_changes.ts"),
    section: () => import("./markets/commands/venue_section.ts"),
  },
  {
    api: members,
    state: () => import("./members/state/index.ts"),
    node: () => import("./members/node.ts"),
    sim: () => import("./members/sim/index.ts"),
    commands: () => import("./members/commands/index.ts"),
    changes: () => import("./members/commands/venue_changes.ts"),
  },
  {
    api: builders,
    state: () => import("./builders/state/index.ts"),
    node: () => import("./builders/node.ts"),
    sim: () => import("./builders/sim/index.ts"),
    commands: () => import("./builders/commands/index.ts"),
    changes: () => import("./builders/commands/venue_changes.ts"),
  },
  {
    api: symbols,
    state: () => import("./symbols/state/index.ts"),
    node: () => import("./symbols/node.ts"),
    sim: () => import("./symbols/sim/index.ts"),
    testnet: () => import("./symbols/sim/testnet/index.ts"),
    commands: () => import("./symbols/commands/index.ts"),
    changes: () => import("./symbols/commands/venue_changes.ts"),
    section: () => import("./symbols/commands/venue_section.ts"),
  },
  {
    api: venue,
    state: () => import("./venue/state/index.ts"),
    node: () => import("./venue/node.ts"),
    sim: () => import("./venue/sim/index.ts"),
    testnet: () => import("./venue/sim/testnet/index.ts"),
    commands: () => import("./venue/commands/index.ts"),
    changes: () => import("./venue/commands/venue_changes.ts"),
    section: () => import("./venue/commands/venue_section.ts"),
  },
  {
    api: oracles,
    state: () => import("./oracles/state/index.ts"),
    node: () => import("./oracles/node/index.ts"),
    sim: () => import("./oracles/sim/index.ts"),
    testnet: () => import("./oracles/sim/testnet/index.ts"),
    commands: () => import("./oracles/commands/index.ts"),
    changes: () => import("./oracles/commands/venue_changes.ts"),
    section: () => import("./oracles/commands/venue_section.ts"),
  },
  {
    api: margin,
    state: () => import("./margin/state/index.ts"),
    sim: () => import("./margin/sim/index.ts"),
    node: () => import("./margin/node/index.ts"),
    history: () => import("./margin/node/keeper.ts"),
    testnet: () => import("./margin/sim/testnet/index.ts"),
    commands: () => import("./margin/commands/index.ts"),
    changes: () => import("./margin/commands/venue_changes.ts"),
    section: () => import("./margin/commands/venue_section.ts"),
  },
  {
    api: options,
    state: () => import("./options/state/index.ts"),
    node: () => import("./options/node.ts"),
    testnet: () => import("./options/sim/testnet/index.ts"),
    commands: () => import("./options/commands/index.ts"),
    sim: () => import("./options/sim/index.ts"),
  },
  {
    api: lending,
    state: () => import("./lending/state/index.ts"),
    node: () => import("./lending/node.ts"),
    sim: () => import("./lending/sim/index.ts"),
    testnet: () => import("./lending/sim/testnet/index.ts"),
    commands: () => import("./lending/commands/index.ts"),
    changes: () => import("./lending/commands/venue_changes.ts"),
  },
  {
    api: guards,
    state: () => import("./guards/state/index.ts"),
    node: () => import("./guards/node.ts"),
    sim: () => import("./guards/sim/index.ts"),
    testnet: () => import("./guards/sim/testnet/index.ts"),
    commands: () => import("./guards/commands/index.ts"),
    changes: () => import("./guards/commands/venue_changes.ts"),
    section: () => import("./guards/commands/venue_section.ts"),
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
    changes: () => import("./fees/commands/venue_changes.ts"),
    section: () => import("./fees/commands/venue_section.ts"),
  },
  {
    api: settlement,
    state: () => import("./settlement/state/index.ts"),
    node: () => import("./settlement/node.ts"),
    sim: () => import("./settlement/sim/index.ts"),
    testnet: () => import("./settlement/sim/testnet/index.ts"),
    commands: () => import("./settlement/commands/index.ts"),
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
    state: () => import("./statements/state/index.ts"),
    node: () => import("./statements/node.ts"),
    sim: () => import("./statements/sim/index.ts"),
    testnet: () => import("./statements/sim/testnet/index.ts"),
    commands: () => import("./statements/commands/index.ts"),
  },
  {
    api: bridges,
    state: () => import("./bridges/state/index.ts"),
    sim: () => import("./bridges/sim/index.ts"),
    testnet: () => import("./bridges/sim/testnet/index.ts"),
    node: () => import("./bridges/node/index.ts"),
    commands: () => import("./bridges/commands/index.ts"),
  },
  {
    api: blobs,
    state: () => import("./blobs/state/index.ts"),
    node: () => import("./blobs/node/index.ts"),
    sim: () => import("./blobs/sim/index.ts"),
    testnet: () => import("./blobs/sim/testnet/index.ts"),
    chaos: () => import("./blobs/sim/testnet/chaos.ts"),
    commands: () => import("./blobs/commands.ts"),
  },
  {
    api: shards,
    state: () => import("./shards/state/index.ts"),
    sim: () => import("./shards/sim/index.ts"),
    node: () => import("./shards/node/index.ts"),
    testnet: () => import("./shards/sim/testnet/index.ts"),
    chaos: () => import("./shards/sim/testnet/chaos.ts"),
    commands: () => import("./shards/commands/index.ts"),
  },
  {
    api: programs,
    state: () => import("./programs/state/index.ts"),
    sim: () => import("./programs/sim/index.ts"),
    testnet: () => import("./programs/sim/testnet/index.ts"),
    chaos: () => import("./programs/sim/testnet/chaos.ts"),
    commands: () => import("./programs/commands/index.ts"),
  },
  {
    api: channels,
    state: () => import("./channels/state/index.ts"),
    sim: () => import("./channels/sim/index.ts"),
    testnet: () => import("./channels/sim/testnet/index.ts"),
    chaos: () => import("./channels/sim/testnet/chaos.ts"),
    commands: () => import("./channels/commands/index.ts"),
  },
  {
    api: rollups,
    state: () => import("./rollups/state/index.ts"),
    node: () => import("./rollups/node/index.ts"),
    history: () => import("./rollups/node/keeper.ts"),
    sim: () => import("./rollups/sim/index.ts"),
    testnet: () => import("./rollups/sim/testnet/index.ts"),
    chaos: () => import("./rollups/sim/testnet/chaos.ts"),
    commands: () => import("./rollups/commands/index.ts"),
  },
  { api: validityV1, state: () => import("./validity/earlier/version_1.ts"), sim: () => import("./validity/sim/version_1.ts") },
  {
    api: validity,
    state: () => import("./validity/state/index.ts"),
    node: () => import("./validity/node/index.ts"),
    sim: () => import("./validity/sim/index.ts"),
    testnet: () => import("./validity/sim/testnet/index.ts"),
    chaos: () => import("./validity/sim/testnet/chaos.ts"),
    commands: () => import("./validity/commands/index.ts"),
  },
  { api: hiddenV1, state: () => import("./hidden/earlier/version_1.ts"), sim: () => import("./hidden/sim/version_1.ts") },
  {
    api: hidden,
    state: () => import("./hidden/state/index.ts"),
    testnet: () => import("./hidden/sim/testnet/index.ts"),
    chaos: () => import("./hidden/sim/testnet/chaos.ts"),
    commands: () => import("./hidden/commands/index.ts"),
    changes: () => import("./hidden/commands/venue_changes.ts"),
    node: () => import("./hidden/node/index.ts"),
    sim: () => import("./hidden/sim/index.ts"),
  },
  {
    api: custody,
    state: () => import("./custody/state/index.ts"),
    node: () => import("./custody/node/index.ts"),
    sim: () => import("./custody/sim/index.ts"),
    testnet: () => import("./custody/sim/testnet/index.ts"),
    chaos: () => import("./custody/sim/testnet/chaos.ts"),
    commands: () => import("./custody/commands/index.ts"),
    changes: () => import("./custody/commands/venue_changes.ts"),
    section: () => import("./custody/commands/venue_section.ts"),
  },
  {
    api: rekey,
    state: () => import("./rekey/state/index.ts"),
    sim: () => import("./rekey/sim/index.ts"),
    commands: () => import("./rekey/commands/index.ts"),
    section: () => import("./rekey/commands/venue_section.ts"),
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

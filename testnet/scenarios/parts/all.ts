/** All parts of a scenario, in the order in which their obstacles are named. */

import { bridgePart } from "./bridge.ts";
import { buildersPart } from "./builders.ts";
import { byzantinePart } from "./byzantine.ts";
import { connectionsPart } from "./connections.ts";
import { consistencyPart } from "./consistency.ts";
import { conspiracyPart } from "./conspiracy.ts";
import { disksPart } from "./disks.ts";
import { latePart } from "./late.ts";
import { lossesPart } from "./losses.ts";
import { membersPart } from "./members.ts";
import { modulesPart } from "./modules.ts";
import type { ScenarioPart } from "./part.ts";
import { protocolPart } from "./protocol.ts";
import { sealingPart } from "./sealing.ts";
import { topologyPart } from "./topology.ts";
import { workloadPart } from "./workload.ts";

export const PARTS: readonly ScenarioPart[] = [
  protocolPart,
  sealingPart,
  buildersPart,
  membersPart,
  modulesPart,
  workloadPart,
  consistencyPart,
  byzantinePart,
  conspiracyPart,
  latePart,
  connectionsPart,
  disksPart,
  lossesPart,
  topologyPart,
  bridgePart,
];

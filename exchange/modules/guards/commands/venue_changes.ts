/** UP15: compares the section `guards` of a venue file with a chain. */

import { type Compare, compareParameters } from "../../../command/sdk/venue_changes.ts";

const keys = {
  lossUnitsMin: "guards.lossLimitMin",
  changeSeconds: "guards.changeDelay",
  washUnits: "guards.washVolume",
  sealedSeconds: "guards.frontRunnerSealing",
};

export const compare: Compare = async (context) => compareParameters(context, { keys });

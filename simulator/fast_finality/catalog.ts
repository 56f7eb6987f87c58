/** All scripted scenarios of fast finality, by the names that `simulate --story` takes. */

import type { PlayableScenario } from "../epochs/catalog.ts";
import { FALSE_CLAIMS } from "./false_claims.ts";
import { HIDDEN_CERTIFICATES } from "./hidden_certificates.ts";
import { LONE_VOTES } from "./lone_votes.ts";
import { playFastScenario } from "./scenario.ts";
import { SPLIT_VOTES } from "./split_votes.ts";

export const FAST_CATALOG: readonly PlayableScenario[] = [...HIDDEN_CERTIFICATES, ...LONE_VOTES, ...SPLIT_VOTES, ...FALSE_CLAIMS].map(
  (scenario) => ({
    name: `fast-${scenario.name}`,
    about: scenario.about,
    run: async (modules) => playFastScenario(scenario, modules),
  }),
);

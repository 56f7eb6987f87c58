/** Every story that can be played by its name. */

import { PRUNE_AND_CRASH } from "./prune_and_crash.ts";
import { RETIRED_KEY_STORIES } from "./retired_key_stories.ts";
import { playStory, type StoryResult } from "./run_story.ts";
import { EPOCH_STORIES } from "./stories.ts";

export interface PlayableStory {
  readonly name: string;
  readonly about: string;
  run(): Promise<StoryResult>;
}

export const PLAYBILL: readonly PlayableStory[] = [
  ...[...EPOCH_STORIES, ...RETIRED_KEY_STORIES].map((story) => ({
    name: story.name,
    about: story.about,
    run: async () => playStory(story),
  })),
  PRUNE_AND_CRASH,
];

/** Reads the maker's settings: the venue file's section (VF30), with each key of the local file in place of the section's (VF31). */

import { usageFailure } from "../../../../../command/failure.ts";
import { readTextFile } from "../../../../../node/config/text_file.ts";
import { readYaml } from "../../../../../node/config/yaml_text.ts";
import { documentOf } from "../../../../venue_file/document.ts";
import * as field from "../../../../venue_file/fields.ts";
import { at, KeyError } from "../../../../venue_file/mistakes.ts";
import { NO_SETTINGS, parseSection, type SettingsChoice, VENUE_FILE, venuePathOf } from "../../../../venue_file/program_settings.ts";
import type { VenueReader } from "../../../../venue_file/venue.ts";
import { type CapitalAsset, MAKER_SECTION, MAKER_SHAPE, type MakerSettings, termsOf } from "./settings.ts";
import type { MakerTerms } from "./strategy.ts";

export interface MakerFiles {
  readonly settings: MakerSettings;
  /** Throws CommandFailure "usage". */
  termsIn(asset: CapitalAsset): MakerTerms;
}

export const MAKER_READER: VenueReader = {
  local: {
    name: "maker.yaml",
    text: `# Keys that you add here replace those of the venue file's section "maker".\nvenue: ${VENUE_FILE}\n`,
  },
  priceFiles: {},
  venueNamedIn(text) {
    const yaml = readYaml(text, "failsafe");
    return yaml.ok ? Object(yaml.value).venue : null;
  },
  settingsIn: (document) => parseSection(document, MAKER_SECTION),
};

const localSchema = field.keys({ ...MAKER_SHAPE, capital: MAKER_SHAPE.capital.optional(), venue: field.text.optional() });

/** Throws CommandFailure "usage". */
export async function readMakerFiles(choice: SettingsChoice, log: (line: string) => void): Promise<MakerFiles> {
  const { file } = choice;
  if (file === undefined && choice.venue === undefined) throw usageFailure(NO_SETTINGS);
  const what = "the maker's file";
  const local = documentOf(file === undefined ? "" : await readTextFile(file, what), { file: file ?? "", what });
  const isWritten = (key: PropertyKey): boolean => Object.hasOwn(Object(local.value), key);
  if (isWritten(MAKER_SECTION.key)) throw usageFailure(`${file} looks like a venue file; name that with --venue`);
  const { venue: named, ...own } = local.parse(localSchema);
  const path = venuePathOf(choice, named);
  if (path === undefined) {
    const settings = local.parse(field.keys(MAKER_SHAPE));
    return { settings, termsIn: (asset) => local.locate(() => termsOf(settings, asset)) };
  }
  const venue = documentOf(await readTextFile(path, "the venue file"), { file: path });
  const { account: _, ...shared } = parseSection(venue, MAKER_SECTION);
  // The local file's defaults must not replace what the venue file says.
  const overrides = Object.entries(own).filter(([key]) => isWritten(key));
  if (overrides.length > 0) log(`${file} overrides ${overrides.map(([key]) => key).join(", ")} of ${path}`);
  const settings: MakerSettings = { ...shared, ...Object.fromEntries(overrides) };
  function termsIn(asset: CapitalAsset): MakerTerms {
    const read = (): MakerTerms => termsOf(settings, asset);
    try {
      return read();
    } catch (error) {
      // It fails again, with the line of the file that has the key.
      const isLocal = error instanceof KeyError && isWritten(error.path[0] ?? "");
      return isLocal ? local.locate(read) : venue.locate(() => at([MAKER_SECTION.key], read));
    }
  }
  return { settings, termsIn };
}

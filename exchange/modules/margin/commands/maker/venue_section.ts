/** The section `maker` of a venue file. It is no part of the chain: it gives an account, and the folder of a program. */

import type * as z from "zod";
import { parseUnits } from "../../../../../types/assets/units.ts";
import { isModuleAccountId } from "../../../../../types/modules/table_layout.ts";
import { meantHint } from "../../../../../types/near.ts";
import { FUNDS_DEFAULT } from "../../../../venue_file/accounts.ts";
import { at, refuse } from "../../../../venue_file/mistakes.ts";
import type { ServiceSection, Venue } from "../../../../venue_file/venue.ts";
import { quoteNamed, section as spot } from "../../../markets/commands/venue_section.ts";
import { section as feeds } from "../../../oracles/commands/venue_section.ts";
import { MAKER_READER } from "./files.ts";
import { MAKER_SECTION, type MakerSettings, makerFileText, termsOf } from "./settings.ts";

export interface MakerDetails {
  /** The name of its account. */
  readonly account: string;
  readonly settings: MakerSettings;
}

const FILE = MAKER_READER.local.name;
const METRICS_PORT = 9_460;

export const makerSection: ServiceSection<z.output<typeof MAKER_SECTION.schema>, MakerDetails> = {
  ...MAKER_SECTION,
  example: `# Your own market maker. It quotes all perpetuals around the index, and takes over failing accounts.
# maker:
#   capital: 100000 USD
#   lossLimit: 50000 USD
#   spread: 0.05%
`,
  resolve({ account: name, ...settings }, scope) {
    const { feeAsset } = scope;
    const asset = at(["capital"], () => scope.asset(settings.capital.symbol));
    const quote = at(["capital"], () => quoteNamed(asset, scope.detailsOf(spot).quotes));
    termsOf(settings, quote);
    const symbols = scope.detailsOf(feeds).feeds.map(({ symbol }) => symbol);
    for (const [feed] of settings.markets)
      if (!symbols.includes(feed)) refuse(["markets", feed], `there is no feed ${feed}${meantHint(feed, symbols)}`);
    const amount = parseUnits(settings.capital.decimal, asset.decimals);
    const funds = parseUnits(FUNDS_DEFAULT, feeAsset.decimals) + (asset === feeAsset ? amount : 0n);
    at(["account"], () => scope.account(name, { name, seedFile: `${name}/account.seed`, funds }));
    const files = { [FILE]: { text: makerFileText(settings) } };
    const deposit = `sealstone perp deposit AMOUNT ${asset.symbol} --subaccount ${settings.subaccount}`;
    const caution = `The maker deposits once. Before you raise its capital, run "${deposit}" with its key, or the rise counts as a loss.`;
    const isFunded = asset === feeAsset && !isModuleAccountId(asset.issuer);
    return {
      details: { account: name, settings },
      programs: [
        {
          account: name,
          reader: MAKER_READER,
          files,
          caution,
          metricsPort: METRICS_PORT,
          argumentsIn: (folder) => ["maker", `${folder}/${FILE}`],
        },
      ],
      steps: isFunded
        ? []
        : [`${name} waits for its capital. Pay it with "sealstone account roles DIRECTORY --venue FILE --top-up --capital".`],
    };
  },
};

/** Undefined if the file has no such section. */
export const makerOf = ({ modules }: Pick<Venue, "modules">): MakerDetails | undefined =>
  modules.find(({ service }) => service?.key === makerSection.key)?.service?.details as MakerDetails | undefined;

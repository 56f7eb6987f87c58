/** The amount of a deposit or a withdrawal, with the most that is possible. */

import type { AssetInfo } from "../../../../../client/catalog.ts";
import { formatUnits } from "../../../../../types/assets/units.ts";

interface AmountProps {
  readonly asset: AssetInfo;
  readonly text: string;
  readonly max: bigint | undefined;
  readonly onText: (text: string) => void;
}

export function AmountField({ asset, text, max, onText }: AmountProps) {
  return (
    <div class="with-max">
      <label>
        Amount ({asset.symbol})
        <input
          required
          inputMode="decimal"
          autocomplete="off"
          placeholder="0.00"
          value={text}
          onInput={(event) => onText(event.currentTarget.value)}
        />
      </label>
      <button type="button" disabled={max === undefined || max <= 0n} onClick={() => onText(formatUnits(max ?? 0n, asset.decimals))}>
        Max
      </button>
    </div>
  );
}

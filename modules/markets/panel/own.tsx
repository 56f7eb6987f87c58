/** What a trader holds, has open and has traded. Holdings and trades are shown with their proofs. */

import { useAnswer } from "../../../client/dashboard/explorer/use_answer.ts";
import { asShown, Seal } from "../../../client/dashboard/proof/seal.tsx";
import { numberText } from "../../../client/dashboard/words.ts";
import type { AccountId } from "../../../types/ids.ts";
import { type Fill, fillsOf, heldOf } from "./answers.ts";
import { useFillProof, useHoldingsProof } from "./tasks.ts";

const EVERY_MS = 1_000;
const FILLS_SHOWN = 6;

interface OwnProps {
  readonly node: string;
  readonly owner: AccountId;
}

export function Own({ node, owner, market, cancel }: OwnProps & { readonly market: number; readonly cancel: (id: number) => void }) {
  const held = useAnswer(`${node}/v1/accounts/${owner}/subaccounts/0`, heldOf, EVERY_MS);
  const holdings = useHoldingsProof(node, owner);
  const page = useAnswer(`${node}/v1/accounts/${owner}/fills?count=${FILLS_SHOWN}`, fillsOf, EVERY_MS);
  return (
    <div class="own">
      <div class="holdings">
        <h3>Yours, in grains</h3>
        <ul>
          {(holdings?.ok === true ? holdings.value : []).map(({ asset, free, reserved }) => (
            <li key={asset}>
              asset {asset}: {numberText(free)} {reserved > 0 && <small>and {numberText(reserved)} in orders</small>}
            </li>
          ))}
        </ul>
        {held && <Seal checked={holdings} what="All that you hold in the markets" />}
      </div>
      <div>
        <h3>Your orders</h3>
        <ul class="orders">
          {held?.orders
            .filter((order) => order.market === market)
            .map(({ id, side, price, size }) => (
              <li key={id}>
                {side} {numberText(size)} at {numberText(price)}{" "}
                <button type="button" aria-label={`Cancel ${size} at ${price}`} onClick={() => cancel(id)}>
                  Cancel
                </button>
              </li>
            ))}
        </ul>
      </div>
      <div>
        <h3>Your trades</h3>
        <ul class="fills">
          {page?.fills.map((fill) => (
            <OwnFill key={`${fill.height}.${fill.index}`} node={node} owner={owner} fill={fill} />
          ))}
        </ul>
      </div>
    </div>
  );
}

function OwnFill({ node, owner, fill }: OwnProps & { readonly fill: Fill }) {
  const { height, index, market, price, size } = fill;
  const party = fill.buyer.owner === owner ? "buyer" : "seller";
  const proof = useFillProof(node, { type: "fill", height, index, party, owner, number: fill[party].subaccount ?? 0 });
  const checked = asShown(
    proof,
    ({ value: { event } }) => event.type === "fill" && event.market === market && event.price === price && event.size === size,
  );
  return (
    <li>
      <small>market {market}</small> {party === "buyer" ? "bought" : "sold"} {numberText(size)} at {numberText(price)}{" "}
      <Seal checked={checked} what="This trade, and that it is yours" />
    </li>
  );
}

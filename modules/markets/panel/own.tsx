/** What a trader holds, has open and has traded. Holdings and trades are shown with their proofs. */

import { useResponse } from "../../../client/dashboard/explorer/use_response.ts";
import { asShown, Seal } from "../../../client/dashboard/proof/seal.tsx";
import type { Units } from "../../../client/dashboard/units.ts";
import type { AccountId } from "../../../types/ids.ts";
import { type Fill, fillsOf, type Held } from "./responses.ts";
import { useFillProof, useHoldingsProof } from "./tasks.ts";

const EVERY_MS = 1_000;
const FILLS_SHOWN = 5;

type Order = Held["orders"][number];

interface OwnProps {
  readonly node: string;
  readonly owner: AccountId;
  readonly units: Units;
}

/** `held` is null if the account has no subaccount. */
export function Own({
  node,
  owner,
  units,
  held,
  cancel,
}: OwnProps & { readonly held: Held | null | undefined; readonly cancel: (order: Order) => void }) {
  const holdings = useHoldingsProof(node, owner);
  const page = useResponse(`${node}/v1/accounts/${owner}/fills?count=${FILLS_SHOWN}`, fillsOf, EVERY_MS);
  const orderText = ({ market, side, size, price }: Order): string =>
    `${side === "buy" ? "Buy" : "Sell"} ${units.marketOf(market).sizeText(size)} at ${units.marketOf(market).priceText(price)}`;
  return (
    <div class="own">
      <div class="holdings">
        <h3>Trading balances</h3>
        <ul>
          {(holdings?.ok === true ? holdings.value : []).map(({ asset, free, reserved }) => (
            <li key={asset}>
              {units.grainsText(asset, free)} {reserved > 0 && <small>+ {units.grainsText(asset, reserved)} in orders</small>}
            </li>
          ))}
        </ul>
        {held && <Seal checked={holdings} what="Your trading balances" />}
        {held === null && <p class="soft">Deposit to start trading.</p>}
      </div>
      <div>
        <h3>Open orders</h3>
        <ul class="orders">
          {held?.orders.map((order) => (
            <li key={order.id}>
              {orderText(order)}{" "}
              <button type="button" aria-label={`Cancel: ${orderText(order)}`} onClick={() => cancel(order)}>
                Cancel
              </button>
            </li>
          ))}
        </ul>
      </div>
      <div class="history-of-fills">
        <h3>Your trades</h3>
        <ul class="fills">
          {page?.fills.map((fill) => (
            <OwnFill key={`${fill.height}.${fill.index}`} node={node} owner={owner} units={units} fill={fill} />
          ))}
        </ul>
      </div>
    </div>
  );
}

function OwnFill({ node, owner, units, fill }: OwnProps & { readonly fill: Fill }) {
  const { height, index, market, price, size } = fill;
  const party = fill.buyer.owner === owner ? "buyer" : "seller";
  const proof = useFillProof(node, { type: "fill", height, index, party, owner, number: fill[party].subaccount ?? 0 });
  const checked = asShown(
    proof,
    ({ value: { event } }) => event.type === "fill" && event.market === market && event.price === price && event.size === size,
  );
  return (
    <li>
      {party === "buyer" ? "Bought" : "Sold"} {units.marketOf(market).sizeText(size)} at {units.marketOf(market).priceText(price)}{" "}
      <Seal checked={checked} what="This trade, and that it is yours" />
    </li>
  );
}

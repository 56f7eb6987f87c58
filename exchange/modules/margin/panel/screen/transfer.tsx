/** The dialog that moves money between the main account, spot and perpetuals, in one transaction. */

import { useState } from "preact/hooks";
import { SendButton, SendingNote } from "../../../../../client/dashboard/look/send_button.tsx";
import { formatGrains, parseGrains, type TradedAsset } from "../../../../client/catalog.ts";
import { fundsText } from "../../../../client/dashboard/units.ts";
import { useCatalog } from "../../../../client/dashboard/use_catalog.ts";
import { Status, useActivity } from "../../../markets/panel/activity.tsx";
import type { Pocket } from "../tasks.ts";
import { Amount, Dialog, Figures } from "./controls.tsx";
import { movableOf, POCKET_NAMES } from "./own.ts";
import type { Mounted, ScreenProps } from "./props.ts";
import { useSender } from "./send.tsx";
import { useOwn } from "./use_own.ts";

type TransferProps = Pick<ScreenProps, "node" | "catalog" | "subaccount"> & {
  /** What the dialog starts with. */
  readonly asset?: TradedAsset | undefined;
  readonly to?: Pocket;
};

export function TransferButton(props: Mounted<TransferProps>) {
  const catalog = useCatalog(props.catalog ? undefined : props.node) ?? props.catalog;
  const [isOpen, setOpen] = useState(false);
  const first = props.asset ?? catalog?.markets[0]?.quote;
  return (
    <>
      <button type="button" onClick={() => setOpen(true)}>
        Transfer
      </button>
      {isOpen && catalog && first && (
        <Dialog title="Transfer" close={() => setOpen(false)}>
          <TransferForm catalog={catalog} {...props} asset={first} />
        </Dialog>
      )}
    </>
  );
}

function TransferForm(props: TransferProps & { readonly asset: TradedAsset }) {
  const { catalog } = props;
  const sender = useSender(props);
  const activity = useActivity();
  const [asset, setAsset] = useState(props.asset);
  const [amount, setAmount] = useState("");
  const [chosen, choose] = useState<Record<"from" | "to", Pocket>>({ from: "main", to: props.to ?? "margin" });
  const { own } = useOwn(props, [asset]);
  const isMargin = catalog.markets.some(({ isContract, quote }) => isContract && quote.asset === asset.asset);
  const pockets: readonly Pocket[] = isMargin ? ["main", "spot", "margin"] : ["main", "spot"];
  const from = pockets.includes(chosen.from) ? chosen.from : "main";
  const to = pockets.includes(chosen.to) && chosen.to !== from ? chosen.to : from === "main" ? "spot" : "main";
  const movable = own && movableOf(own, from, asset, catalog);
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    activity.run("Moving funds…", async () => {
      const done = await sender.move({ from, to, asset, grains: parseGrains(asset, amount) });
      if (done.isDone) setAmount("");
      return done;
    });
  };
  const select = (
    label: string,
    value: string | number,
    options: readonly (readonly [string | number, string])[],
    set: (value: string) => void,
  ) => (
    <div class="box">
      <span>{label}</span>
      <select aria-label={label} value={value} onChange={(event) => set(event.currentTarget.value)}>
        {options.map(([each, name]) => (
          <option key={each} value={each}>
            {name}
          </option>
        ))}
      </select>
    </div>
  );
  const named = pockets.map((pocket) => [pocket, POCKET_NAMES[pocket]] as const);
  const assets = catalog.traded.map((each) => [each.asset, each.symbol] as const);
  return (
    <form onSubmit={submit}>
      {select("Asset", asset.asset, assets, (number) => setAsset(catalog.traded.find((each) => `${each.asset}` === number) ?? asset))}
      {select("From", from, named, (pocket) => choose({ from: pocket as Pocket, to: pocket === to ? from : to }))}
      {select("To", to, named, (pocket) => choose({ from: pocket === from ? to : from, to: pocket as Pocket }))}
      <Amount label="Amount" hint="0" value={amount} edit={setAmount}>
        {asset.symbol}
        <button type="button" class="plain" onClick={() => setAmount(formatGrains(asset, movable ?? 0))}>
          Max
        </button>
      </Amount>
      <Figures look="estimate" figures={[["Available", movable === undefined ? "–" : fundsText(asset, movable)]]} />
      <SendButton look="main" isDisabled={activity.isBusy}>
        Move
      </SendButton>
      <SendingNote />
      <Status done={activity.done} />
    </form>
  );
}

/** Has the newest final block checked now and then, so that the large word above is not the word of one node. */

import { useEffect, useState } from "preact/hooks";
import type { Feed } from "../feed/feed.ts";
import { prove } from "../proof/prove.ts";
import type { Checked } from "../proof/questions.ts";
import { Seal } from "../proof/seal.tsx";
import { numberText } from "../words.ts";

const EVERY_MS = 5_000;
/** The page is there first. */
const FIRST_MS = 1_000;

export function HeadProof({ feed }: { readonly feed: Feed }) {
  const [checked, setChecked] = useState<Checked<"head"> | undefined>(undefined);
  useEffect(() => {
    let timer = setTimeout(check, FIRST_MS);
    let isOpen = true;
    async function check(): Promise<void> {
      const { viewpoint, verdict } = feed.state.value;
      const path = feed.site.nodes[viewpoint];
      if (!document.hidden && path !== undefined && verdict.state === "final") setChecked(await prove(path, { type: "head" }));
      if (isOpen) timer = setTimeout(check, EVERY_MS);
    }
    return () => {
      isOpen = false;
      clearTimeout(timer);
    };
  }, [feed]);
  return (
    <p class="head-proof">
      {checked?.ok === true && <small>block {numberText(checked.value)} </small>}
      <Seal checked={checked} what="This block" />
    </p>
  );
}

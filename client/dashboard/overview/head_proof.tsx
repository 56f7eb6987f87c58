/** Periodically verifies the newest final block, so that the headline does not rest on trust in one node. */

import { useEffect, useState } from "preact/hooks";
import { after } from "../attention.ts";
import type { Feed } from "../feed/feed.ts";
import { prove } from "../proof/prove.ts";
import type { Checked } from "../proof/questions.ts";
import { Seal } from "../proof/seal.tsx";
import { numberText } from "../words.ts";

const PACE = { lively: 5_000, calm: 20_000 };
/** Delays the first check until the page has rendered. */
const FIRST = { lively: 1_000, calm: 1_000 };

export function HeadProof({ feed }: { readonly feed: Feed }) {
  const [checked, setChecked] = useState<Checked<"head"> | undefined>(undefined);
  useEffect(() => {
    let callOff = after(FIRST, () => void check());
    let isOpen = true;
    async function check(): Promise<void> {
      const { viewpoint, verdict } = feed.state.value;
      const path = feed.site.nodes[viewpoint];
      const isFinal = path !== undefined && verdict.state === "final";
      if (isFinal) setChecked(await prove(path, { type: "head" }));
      if (isOpen) callOff = after(isFinal ? PACE : FIRST, () => void check());
    }
    return () => {
      isOpen = false;
      callOff();
    };
  }, [feed]);
  return (
    <p class="head-proof">
      {checked?.ok === true && <small>block {numberText(checked.value)} </small>}
      <Seal checked={checked} what="This block" />
    </p>
  );
}

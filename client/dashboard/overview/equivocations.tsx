/** The validators that a node has caught signing two conflicting messages, each with its evidence. */

import { toHex } from "../../../types/bytes.ts";
import { earliestEquivocations } from "../../../types/rpc/equivocation.ts";
import type { Feed } from "../feed/feed.ts";
import { useStore } from "../store.ts";
import { numberText, shortHash } from "../words.ts";

export function Equivocations({ feed }: { readonly feed: Feed }) {
  const { nodes } = useStore(feed.state);
  const all = earliestEquivocations(nodes.map(({ status }) => status?.equivocations));
  if (all.length === 0) return null;
  return (
    <section class="panel equivocations" aria-label="Proven equivocation" aria-live="polite">
      {all.map(({ validator, view, first, second, witness }) => {
        // A timeout names no block.
        const height = first.height || second.height;
        return (
          <div key={validator}>
            <h2>
              v{validator} equivocated in view {numberText(view)}
            </h2>
            <p class="soft">
              No honest validator signs both of these messages, and {nodes[witness]?.name} has verified both signatures.{" "}
              {height > 0 && <a href={`#/block/${height}`}>The final block at height {numberText(height)}</a>}
            </p>
            {[first, second].map(({ kind, blockHash, signature }) => (
              <details key={`${kind} ${blockHash}`}>
                <summary>
                  {kind}
                  {/[^0]/.test(blockHash) && ` for ${shortHash(blockHash)}`}, signature <code>{shortHash(toHex(signature))}</code>
                </summary>
                <code>{toHex(signature)}</code>
              </details>
            ))}
          </div>
        );
      })}
    </section>
  );
}

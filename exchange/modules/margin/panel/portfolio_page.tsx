/** The dashboard's page Portfolio. */

import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Host } from "./host.tsx";
import { Portfolio } from "./screen/portfolio.tsx";

export function Page({ feed, node }: PageProps) {
  return (
    <Host feed={feed} node={node}>
      {(screen) => <Portfolio {...screen} />}
    </Host>
  );
}

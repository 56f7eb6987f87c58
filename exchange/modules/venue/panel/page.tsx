/** What the venue has announced, and who may approve it. All of it is one node's word. */

import { Nothing } from "../../../../client/dashboard/explorer/facts.tsx";
import { useResponse } from "../../../../client/dashboard/explorer/use_response.ts";
import type { PageProps } from "../../../../client/dashboard/lazy_panel.tsx";
import { Table } from "../../../../client/dashboard/look/table.tsx";
import { dateText, shortHash, spanText } from "../../../../client/dashboard/words.ts";
import { venueRoute } from "../../../types/venue/routes.ts";

const EVERY_MS = 2_000;

const Account = ({ id }: { readonly id: string }) => (
  <>
    <a href={`#/account/${id}`}>{shortHash(id)}</a>{" "}
  </>
);

export function Page({ node }: PageProps) {
  const venue = useResponse(`${node}${venueRoute.path}`, venueRoute.response.read, EVERY_MS);
  if (venue === undefined || venue === null) return <Nothing answer={venue === null ? null : undefined} what="venue module" />;
  const { keys, threshold, guardian, delayMs, timeMs, announcements } = venue;
  return (
    <section class="panel">
      <h1>Announcements</h1>
      <p>
        The venue's operations need {threshold} of the keys{" "}
        {keys.map((id) => (
          <Account key={id} id={id} />
        ))}
        and then {delayMs === 0 ? "run at once" : `wait ${spanText(delayMs)}`}. The guardian <Account id={guardian} />
        can strike them out.
      </p>
      {announcements.length === 0 ? (
        <p role="status">Nothing is announced.</p>
      ) : (
        <Table
          heads={["Number", "Operation", "Terms", "Approvals", "When"]}
          rows={announcements.map(({ announcement, operation, terms, approvedBy, isApproved, dueMs }) => [
            announcement,
            operation,
            Object.entries(terms).map(([name, text]) => (
              <div key={name} title={text}>
                {name}: {text.replace(/[\da-f]{64,}/g, shortHash)}
              </div>
            )),
            `${approvedBy.length} of ${threshold}`,
            <span key="when" class={isApproved ? "warn" : undefined} title={dateText(dueMs)}>
              {isApproved ? "runs" : "expires"} in {spanText(Math.max(0, dueMs - timeMs))}
            </span>,
          ])}
        />
      )}
    </section>
  );
}

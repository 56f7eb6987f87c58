/** LG13: shows notifications as banners, as a passing message, and in a list. The browser stores only which of them were seen. */

import { useState } from "preact/hooks";
import { Icon } from "../../../../../client/dashboard/look/icon.tsx";
import { type Notification, sortNotifications, withRead } from "../../../../../client/dashboard/notifications.ts";
import { useFresh } from "../../../../../client/dashboard/use_fresh.ts";
import { dateText } from "../../../../../client/dashboard/words.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { Dialog, recall, useRemembered } from "../screen/controls.tsx";

/** The page places `bell`, which opens the list, and `alerts`. */
export function useInbox(owner: AccountId | undefined, listed: readonly Notification[]) {
  const name = `read-${owner}`;
  const [read = "", remember] = useRemembered(name);
  const [isOpen, setOpen] = useState(false);
  const { all, unread, infos, banners } = sortNotifications(listed, read);
  const [banner] = banners;
  // An earlier fill must not pass for the latest event.
  const info = infos.find((each) => each === all[0]);
  const isFresh = useFresh(info?.id);
  // Another tab may have stored more meanwhile.
  const markRead = (seen: readonly Notification[]): void => remember(withRead(`${read} ${recall(name) ?? ""}`, { seen, listed }));
  const close = (seen: readonly Notification[]): void => {
    markRead(seen);
    setOpen(false);
  };
  const bell = owner && (
    <button type="button" class="bell" aria-label={`Notifications, ${unread.length} unread`} onClick={() => setOpen(true)}>
      <Icon name="bell" />
      {unread.length > 0 && <b>{unread.length}</b>}
    </button>
  );
  const alerts = (
    <>
      {banner && (
        <div role="alert" class={`notification banner ${banner.level}`}>
          <Message {...banner} />
          {banners.length > 1 && (
            <button type="button" onClick={() => setOpen(true)}>
              {banners.length - 1} more
            </button>
          )}
          <button type="button" onClick={() => markRead([banner])}>
            Dismiss
          </button>
        </div>
      )}
      <div class="toast" aria-live="polite">
        {info && isFresh && !isOpen && (
          <div class="notification">
            <Message {...info} />
          </div>
        )}
      </div>
      {isOpen && (
        <Dialog title="Notifications" look="inbox" close={() => close(infos)}>
          {unread.length > 0 && (
            <button type="button" class="plain" onClick={() => close(unread)}>
              Mark all as read
            </button>
          )}
          {all.map((each) => (
            <article key={each.id} class={`notification ${unread.includes(each) ? each.level : "read"}`}>
              <Message {...each} />
            </article>
          ))}
          <p class="dim">{all.length === 0 ? "Nothing here yet." : "Older trades are under Fills."}</p>
        </Dialog>
      )}
    </>
  );
  return { bell, alerts };
}

const Message = ({ title, text, timeMs }: Notification) => (
  <p>
    <b>{title}.</b> {text} <small>{dateText(timeMs)}</small>
  </p>
);

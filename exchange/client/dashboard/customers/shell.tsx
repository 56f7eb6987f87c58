/** The frame of the customers' site: the venue's name, the navigation, the login, and the state of the connection. */

import type { ComponentChildren, ComponentType } from "preact";
import { useEffect, useState } from "preact/hooks";
import { route } from "../../../../client/dashboard/route.ts";
import { useHold } from "../../../../client/dashboard/sending.ts";
import { SessionContext } from "../../../../client/dashboard/session.ts";
import { type Store, useStore } from "../../../../client/dashboard/store.ts";
import type { VenueJson } from "../../venue_site.ts";
import { AccountDialog } from "./account_dialog.tsx";
import { ColdNotice } from "./cold_notice.tsx";
import type { Connection } from "./connection.ts";
import type { CustomerSession } from "./customer_session.ts";
import { LoginDialog } from "./login_dialog.tsx";
import { PromptDialog } from "./prompt_dialog.tsx";
import { UnfinishedLogout } from "./sessions.tsx";
import type { Login } from "./stored_login.ts";

export interface SitePageProps {
  readonly venue: VenueJson;
  readonly node: string;
  readonly session: CustomerSession;
  /** Undefined while nobody is logged in. */
  readonly login: Login | undefined;
  readonly loginButton: ComponentChildren;
  /** LG7: the page must show it. */
  readonly trouble: string | undefined;
  /** What follows the page in the route, such as a market. */
  readonly name: string;
}

export interface SitePage {
  readonly title: string;
  /** Its route is `#/PATH`. The first page is the default. */
  readonly path: string;
  readonly Page: ComponentType<SitePageProps>;
}

export type InboxProps = Pick<SitePageProps, "venue" | "node"> & Pick<Login, "account">;

export interface ShellProps {
  /** LG13: it stands above every page. */
  readonly Inbox: ComponentType<InboxProps>;
  readonly venue: VenueJson;
  readonly pages: readonly [SitePage, ...SitePage[]];
  readonly session: CustomerSession;
  readonly connection: Store<Connection>;
}

export function Shell({ venue, pages, Inbox, session, connection }: ShellProps) {
  const { page, name } = useStore(route);
  const { node, trouble, isProven } = useStore(connection);
  // LG16: a node that has not responded yet is not known to be live.
  useHold(isProven ? trouble : "Connecting");
  const login = useStore(session.login);
  const open = pages.find(({ path }) => path === page) ?? pages[0];
  useEffect(() => {
    document.title = `${open.title} – ${venue.name}`;
  }, [open]);
  const loginButton = (
    <button type="button" class="main" onClick={session.logIn}>
      Log in
    </button>
  );
  return (
    <SessionContext.Provider value={session}>
      <button type="button" class="skip" onClick={() => document.querySelector<HTMLElement>("#main")?.focus()}>
        Skip to content
      </button>
      <header class="top site">
        <a class="brand" href="#/">
          <img src="icon.svg" alt="" width={26} height={26} /> {venue.name}
        </a>
        <nav class="sections" aria-label="Sections">
          {pages.map(({ title, path }) => (
            <a key={path} href={`#/${path}`} aria-current={path === open.path ? "page" : undefined}>
              {title}
            </a>
          ))}
        </nav>
        <span class="connection" title={new URL(node).host}>
          <span class={isProven ? "dot good" : "dot bad"} />
          <span>{isProven ? "Connected" : trouble === undefined ? "Connecting" : "Not connected"}</span>
        </span>
        {login !== undefined && <Inbox key={login.account} venue={venue} node={node} account={login.account} />}
        {login === undefined ? loginButton : <AccountButton venue={venue} node={node} session={session} login={login} />}
      </header>
      {login !== undefined && venue.modules.includes("rent") && (
        <ColdNotice venue={venue} node={node} session={session} account={login.account} />
      )}
      <main id="main" tabIndex={-1}>
        <open.Page
          key={login?.account}
          venue={venue}
          node={node}
          session={session}
          login={login}
          loginButton={loginButton}
          trouble={trouble}
          name={name}
        />
      </main>
      <Dialogs venue={venue} node={node} session={session} />
    </SessionContext.Provider>
  );
}

type PartProps = Pick<SitePageProps, "venue" | "node" | "session">;

function AccountButton(props: PartProps & { readonly login: Login }) {
  const [isOpen, setOpen] = useState(false);
  const { method, account } = props.login;
  const name = method.type === "wallet" ? method.address : account;
  const short = `${name.slice(0, 6)}…${name.slice(-4)}`;
  return (
    <>
      <button type="button" class="account-button" aria-label={`Account ${short}`} aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {short}
      </button>
      {isOpen && <AccountDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function Dialogs({ venue, node, session }: PartProps) {
  const isLoginOpen = useStore(session.isLoginOpen);
  const login = useStore(session.login);
  const unfinished = useStore(session.unfinishedLogout);
  const prompt = useStore(session.prompt);
  return (
    <>
      {isLoginOpen && login === undefined && <LoginDialog session={session} venue={venue} />}
      {unfinished !== undefined && <UnfinishedLogout node={node} session={session} login={unfinished} />}
      {prompt !== undefined && <PromptDialog prompt={prompt} />}
    </>
  );
}

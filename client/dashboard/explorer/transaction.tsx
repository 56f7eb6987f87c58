/** The page of a transaction: its result, the duration of each step, and its content. */

import { useEffect, useState } from "preact/hooks";
import type { TransactionHash } from "../../../types/ids.ts";
import { modulesRoute } from "../../../types/rpc/module_routes.ts";
import { transactionRoute } from "../../../types/rpc/transactions.ts";
import { select } from "../../../types/schema/index.ts";
import { ask } from "../ask.ts";
import type { Feed } from "../feed/feed.ts";
import { useProof } from "../proof/prove.ts";
import { asShown, Seal } from "../proof/seal.tsx";
import { sourceName } from "../source.tsx";
import { useStore } from "../store.ts";
import type { Units } from "../units.ts";
import { clockText, countOf, msText, numberText, shortHash } from "../words.ts";
import { Facts, Missing, Nothing } from "./facts.tsx";
import { reasonOf, resultText } from "./reasons.ts";
import { type Details, detailsOf, type Operation, operationOf, STEPS } from "./responses.ts";
import { useResponse } from "./use_response.ts";
import { wordingOf } from "./wording.ts";

const AGAIN_MS = 500;

interface TransactionProps {
  readonly feed: Feed;
  readonly node: string;
  readonly hash: string;
}

export function TransactionPage({ feed, node, hash, units }: TransactionProps & { readonly units: Units }) {
  const path = `/v1/transactions/${encodeURIComponent(hash)}`;
  const status = useResponse(`${node}${path}`, statusOf, AGAIN_MS);
  const isFinal = status?.status === "final";
  const details = useResponse(isFinal ? `${node}${path}/details` : undefined, detailsOf);
  const firstSteps = useFirstSteps(feed.site.nodes, isFinal ? path : undefined);
  const proof = useProof<"place">(node, isFinal ? { type: "place", hash: hash as TransactionHash } : undefined, `${hash} ${isFinal}`);
  const source = useStore(sourceName);
  if (!status) return <Nothing answer={status} what="such transaction" />;
  return (
    <section class="panel">
      <header class="title">
        <h1>Transaction</h1>
        <code>{hash}</code>
      </header>
      {!isFinal && <p role="status">{describe(status, source)}</p>}
      {isFinal && !details && <Missing answer={details} what="details of this final transaction" />}
      {details && (
        <>
          <Journey times={{ ...details.times, ...firstSteps }} isSealed={details.lane === "sealed"} />
          <Facts
            facts={[
              ["Result", <Result key="result" feed={feed} node={node} hash={hash} details={details} />],
              [
                "Position",
                <span key="place" class="place">
                  <a href={`#/block/${details.height}`}>Block {numberText(details.height)}</a>, {details.lane} lane, number{" "}
                  {details.index + 1}{" "}
                  <Seal
                    checked={asShown(proof, ({ value }) => value.height === details.height && value.index === details.index)}
                    what="Its position in the chain"
                  />
                </span>,
              ],
              ["Sender", <Content key="content" feed={feed} node={node} hash={hash} details={details} />],
            ]}
          />
          <Operations details={details} units={units} />
        </>
      )}
    </section>
  );
}

const statusOf = select(transactionRoute.response, ["status", "height?", "expiryHeight?", { "dropped?": ["advice"] }]).read;

function describe(response: NonNullable<ReturnType<typeof statusOf>>, source: string): string {
  if ("height" in response) return `Its position in block ${response.height} is final; the block is not decrypted and executed yet.`;
  if (response.status === "pending") {
    const { expiryHeight } = response;
    return `It is in the mempool${expiryHeight === undefined ? "" : `, until block ${numberText(expiryHeight)} at most`}.`;
  }
  return response.dropped === undefined ? `${source} does not know this transaction.` : `It was dropped: ${response.dropped.advice}.`;
}

const hasActiveModules = (json: unknown): boolean => (modulesRoute.response.read(json)?.modules.length ?? 0) > 0;

type FinalProps = TransactionProps & { readonly details: Details };

/** X59: only some chains commit to results in their state. */
function Result({ feed, node, hash, details }: FinalProps) {
  const { hasMarkets } = useStore(feed.state);
  const hasModules = useResponse(hasMarkets ? undefined : `${node}/v1/modules`, hasActiveModules);
  const isProvable = hasMarkets || hasModules === true;
  const question = { type: "receipt", hash: hash as TransactionHash } as const;
  const checked = asShown(
    useProof<"receipt">(node, isProvable ? question : undefined, `${hash} ${isProvable}`),
    ({ value }) =>
      value.height === details.height &&
      value.code === details.code &&
      (details.operations ?? []).every(({ code, position }, index) => code === value.operationCodes[position ?? index]),
  );
  return (
    <span class="result">
      <b class={details.code === 0 ? "good" : "failed"}>{resultText(details)}</b>{" "}
      {isProvable || hasModules === undefined ? (
        <Seal checked={checked} what="Its result" />
      ) : (
        <span class="seal open">unverified: this chain certifies balances, not results</span>
      )}
    </span>
  );
}

const textOfAll = (operations: readonly (Operation | undefined)[]): string =>
  JSON.stringify(operations.map((each) => [each?.kind, each?.asset, each?.account, `${each?.amount}`, each?.terms]));

/** The hash of an open transaction commits to its whole content. */
function Content({ node, hash, details: { sender, operations = [], operationCount, lane } }: FinalProps) {
  const question = { type: "content", hash: hash as TransactionHash } as const;
  const checked = asShown(
    useProof<"content">(node, sender === undefined ? undefined : question, hash),
    ({ value }) =>
      lane === "open" &&
      value.sender === sender &&
      value.slotCount === operationCount &&
      textOfAll(value.operations.slice(0, operations.length).map(operationOf)) === textOfAll(operations),
  );
  if (sender === undefined) return <>unknown</>;
  return (
    <span class="content">
      <a href={`#/account/${sender}`}>{shortHash(sender)}</a> <Seal checked={checked} what="Its sender and operations" />
    </span>
  );
}

/** Takes the first two steps from whichever node saw them earliest. Only the node that received the transaction knows when it was
 *  submitted, and a leader sends no list to itself. */
function useFirstSteps(nodes: readonly string[], path: string | undefined): Details["times"] {
  const [first, setFirst] = useState<Details["times"]>({});
  useEffect(() => {
    if (path === undefined || nodes.length < 2) return;
    const take = (json: unknown): void => {
      for (const step of ["accepted", "listed"] as const) {
        const atMs = detailsOf(json)?.times[step];
        if (atMs !== undefined) setFirst((known) => ({ ...known, [step]: Math.min(atMs, known[step] ?? atMs) }));
      }
    };
    for (const node of nodes) void ask(`${node}${path}/details`).then(take);
  }, [path]);
  return first;
}

type Step = keyof Details["times"];

/** Lists the steps, each with the time since the previous one. */
function Journey({ times, isSealed }: { readonly times: Details["times"]; readonly isSealed: boolean }) {
  const words: Readonly<Record<Step, string>> = {
    accepted: "submitted",
    listed: "listed",
    proposed: "proposed",
    certified: "certified",
    final: isSealed ? "order final" : "final",
    opened: "decrypted",
    executed: "executed",
  };
  const steps = STEPS.flatMap((step) => {
    const atMs = times[step];
    // A list that this node sent later played no part in the transaction's inclusion.
    return atMs === undefined || (step === "listed" && atMs > (times.proposed ?? atMs)) ? [] : [{ step, atMs }];
  });
  const [first, last] = [steps[0], steps.at(-1)];
  if (first === undefined || last === undefined) return <p class="soft">This node has no timings for this transaction.</p>;
  return (
    <>
      <ol class="journey">
        {steps.map(({ step, atMs }, index) => {
          const tookMs = atMs - (steps[index - 1]?.atMs ?? atMs);
          const untilNextMs = (steps[index + 1]?.atMs ?? atMs) - atMs;
          return (
            <li key={step} style={{ flexGrow: Math.max(0, untilNextMs / Math.max(1, last.atMs - first.atMs)) }}>
              <b>{words[step]}</b>
              <span>{index === 0 ? clockText(atMs) : `+ ${msText(Math.max(0, tookMs))}`}</span>
            </li>
          );
        })}
      </ol>
      <p class="soft">{msText(last.atMs - first.atMs)} in total</p>
    </>
  );
}

/** The first column says what was requested. Only the second says whether it happened. */
function Operations({ details: { operations, operationCount }, units }: { readonly details: Details; readonly units: Units }) {
  if (operations === undefined) return <p>This node cannot read its operations.</p>;
  return (
    <table class="operations">
      <caption>
        {countOf(operationCount ?? operations.length, operations.some(({ kind }) => kind.includes(".")) ? "slot" : "operation")}
      </caption>
      <thead>
        <tr>
          <th scope="col">Operation</th>
          <th scope="col">Result</th>
        </tr>
      </thead>
      <tbody>
        {operations.map((operation, index) => (
          <OperationRow key={`${index} ${operation.kind}`} operation={operation} units={units} />
        ))}
      </tbody>
    </table>
  );
}

function OperationRow({ operation, units }: { readonly operation: Operation; readonly units: Units }) {
  const { code, codeName, advice } = operation;
  const { request, party } = wordingOf(operation, units);
  return (
    <tr>
      <th scope="row">
        {request}
        {party !== undefined && (
          <>
            {` ${party.role} `}
            <a href={`#/account/${party.account}`}>{shortHash(party.account)}</a>
          </>
        )}
      </th>
      <td>
        {code === undefined && "Not executed"}
        {code === 0 && "Succeeded"}
        {code !== undefined && code !== 0 && (
          <>
            <span class="failed">Failed: {reasonOf(code, codeName)}</span>{" "}
            <small>
              Code {code}. {advice}
            </small>
          </>
        )}
      </td>
    </tr>
  );
}

/** Evaluates the shipped alert rules that report a silent validator, on one scrape of each node (CF40). It knows only the PromQL that
 *  those rules use, and refuses any other, so that a changed rule is either checked or noticed. */

import { join } from "node:path";
import { parse } from "yaml";
import { PACKAGE_ROOT } from "../../../command/module_file.ts";

export const ALERTS_FILE = join(PACKAGE_ROOT, "docs", "operate", "alerts.yaml");
export const SILENCE_ALERTS = ["NodeDown", "NotVoting", "ValidatorSilent"] as const;

/** By validator: the text of its `/metrics`, or undefined if the scrape failed. */
export type Scrapes = readonly (string | undefined)[];

/** Returns the alerts whose condition holds for this validator. `for` is not awaited. */
export type SilenceRules = (scrapes: Scrapes, validator: number) => readonly string[];

interface Series {
  readonly labels: Readonly<Record<string, string | undefined>>;
  readonly value: number;
}

interface RuleFile {
  readonly groups: readonly { readonly rules: readonly { readonly alert: string; readonly expr: string }[] }[];
}

const JOB = "sealstone";
const SELECTOR = /^(?<metric>\w+)(?:\{job=~"(?<job>[^"]*)"\})?$/;
const AVERAGE = /^avg by \((?<labels>[\w, ]+)\) \((?<selector>.+)\)$/;
const COMPARISON = /^(?<vector>.+) (?<operator>==|<=|<) (?<bound>[\d.]+)$/;

/** Throws if a rule is missing, or has an expression that cannot be evaluated here. */
export function parseSilenceRules(text: string): SilenceRules {
  const shipped = (parse(text) as RuleFile).groups.flatMap(({ rules }) => rules);
  const rules = SILENCE_ALERTS.map((alert) => {
    const expression = shipped.find((rule) => rule.alert === alert)?.expr;
    if (expression === undefined) throw new Error(`alerts.yaml has no rule ${alert}`);
    return { alert, evaluate: compile(expression) };
  });
  return (scrapes, validator) => {
    const isAbout = ({ labels }: Series): boolean => (labels.validator ?? labels.instance) === String(validator);
    return rules.filter(({ evaluate }) => evaluate(scrapes).some(isAbout)).map(({ alert }) => alert);
  };
}

function compile(expression: string): (scrapes: Scrapes) => readonly Series[] {
  const { vector = "", operator, bound } = COMPARISON.exec(expression)?.groups ?? {};
  const { labels, selector = vector } = AVERAGE.exec(vector)?.groups ?? {};
  const { metric, job = JOB } = SELECTOR.exec(selector)?.groups ?? {};
  if (metric === undefined) throw new Error(`chaos runs cannot evaluate this rule of alerts.yaml: ${expression}`);
  const holds = ({ value }: Series): boolean =>
    (operator !== "==" && value < Number(bound)) || (operator !== "<" && value === Number(bound));
  return (scrapes) => {
    const selected = new RegExp(`^(?:${job})$`).test(JOB) ? scrapes.flatMap((text, node) => seriesOf(metric, { text, node })) : [];
    return (labels === undefined ? selected : averageBy(labels.split(", "), selected)).filter(holds);
  };
}

function seriesOf(metric: string, { text, node }: { readonly text: string | undefined; readonly node: number }): readonly Series[] {
  const target = { job: JOB, instance: String(node) };
  if (metric === "up") return [{ labels: target, value: Number(text !== undefined) }];
  return [...(text ?? "").matchAll(new RegExp(`^${metric}(?:\\{(.*)\\})? (\\S+)$`, "gm"))].map(([, own = "", value]) => ({
    labels: { ...Object.fromEntries([...own.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, label]) => [name, label])), ...target },
    value: Number(value),
  }));
}

function averageBy(names: readonly string[], series: readonly Series[]): readonly Series[] {
  const groups = Map.groupBy(series, ({ labels }) => JSON.stringify(Object.fromEntries(names.map((name) => [name, labels[name]]))));
  return [...groups].map(([labels, all]) => ({
    labels: JSON.parse(labels) as Series["labels"],
    value: all.reduce((sum, { value }) => sum + value, 0) / all.length,
  }));
}

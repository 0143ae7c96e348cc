/** Counters, gauges and histograms in memory, with their Prometheus text and a mirror in OpenTelemetry. */
import type { Attributes, Meter } from "@opentelemetry/api";

export type Labels = Readonly<Record<string, string>>;

/** What a metric is. `labels` are in the order they are shown. `buckets` are a histogram's upper bounds. */
export interface MetricShape {
  kind: "counter" | "gauge" | "histogram";
  help: string;
  labels: readonly string[];
  buckets?: readonly number[];
  /**
   * The label sets that are exported as 0 from the start. `increase()` needs a sample before the first event, so a
   * series that appears with the value 1 raises no alert.
   */
  initial?: readonly Labels[];
}

/** So many combinations of labels a metric holds at most. A mistake in a label cannot eat the memory. */
export const MAX_SERIES = 2_000;

export const PROMETHEUS_TEXT: string = "text/plain; version=0.0.4; charset=utf-8";

interface Series {
  /** `{a="b"}` without the braces. */
  labels: string;
  /** The same for OpenTelemetry. */
  attributes: Labels;
  value: number;
  /**
   * For histograms: observations at or below each bound, not yet cumulative. The last count is for those
   * above all.
   */
  counts: number[];
  observations: number;
}

/** What a counter or histogram has recorded, as JSON. `form` tells whether another release may continue from it. */
export interface Totals {
  form: string;
  series: Omit<Series, "labels">[];
}

const formOf = ({ kind, labels, buckets = [] }: MetricShape): string => `${kind} ${labels} ${buckets}`;

/** One metric. To record a value costs a string and a map look-up. */
export class Instrument {
  readonly #series = new Map<string, Series>();
  readonly #mirror: (value: number, labels: Labels) => void;

  /** @param attributes of every series in OpenTelemetry, beside its labels */
  constructor(readonly name: string, readonly shape: MetricShape, meter: Meter, readonly attributes: Labels) {
    this.#mirror = mirror(name, shape, meter);
    // A counter without labels is there from the start, as 0. A gauge is absent until it is known.
    const isPlainCounter = shape.kind === "counter" && shape.labels.length === 0;
    for (const labels of isPlainCounter ? [{}] : shape.initial ?? []) {
      if (shape.kind === "counter") this.record(0, labels);
      else this.#at(labels);
    }
  }

  /**
   * Adds to a counter, sets a gauge or observes in a histogram. Missing labels are empty, unknown ones
   * ignored.
   */
  record(value: number, labels: Labels): void {
    const series = this.#at(labels);
    if (!series) return;
    this.#mirror(value, series.attributes);
    if (this.shape.kind === "gauge") series.value = value;
    else series.value += value;
    if (this.shape.kind !== "histogram") return;
    const bounds = this.shape.buckets!;
    let i = 0;
    while (i < bounds.length && value > bounds[i]!) i++;
    series.counts[i]!++;
    series.observations++;
  }

  /** A gauge has none: it is measured again. */
  totals(): Totals {
    const series = this.shape.kind === "gauge" ? [] : [...this.#series.values()];
    return { form: formOf(this.shape), series: series.map(({ labels: _, ...rest }) => rest) };
  }

  /** Continues from earlier totals, unless the labels or buckets have changed since. */
  restore(totals: Totals | undefined): void {
    if (totals?.form !== formOf(this.shape)) return;
    for (const series of totals.series) Object.assign(this.#at(series.attributes) ?? {}, series);
  }

  #at(labels: Labels): Series | undefined {
    const names = this.shape.labels;
    let id = "";
    for (const name of names) id += (labels[name] ?? "") + "\0";
    const known = this.#series.get(id);
    if (known || this.#series.size >= MAX_SERIES) return known;
    const made: Series = {
      labels: names.map((name) => `${name}="${escape(labels[name] ?? "")}"`).join(","),
      attributes: {
        ...this.attributes,
        ...Object.fromEntries(names.map((name) => [name, labels[name] ?? ""])),
      },
      value: 0,
      counts: Array(1 + (this.shape.buckets?.length ?? 0)).fill(0),
      observations: 0,
    };
    this.#series.set(id, made);
    return made;
  }

  /** Prometheus text exposition, version 0.0.4. */
  render(): string {
    const { name, shape } = this;
    let text = `# HELP ${name} ${shape.help}\n# TYPE ${name} ${shape.kind}\n`;
    for (const series of this.#series.values()) {
      if (shape.kind === "histogram") text += this.#renderHistogram(series);
      else text += `${name}${braced(series.labels)} ${series.value}\n`;
    }
    return text;
  }

  #renderHistogram(series: Series): string {
    const { name } = this, before = series.labels && series.labels + ",";
    let text = "", sum = 0;
    const bounds = [...this.shape.buckets!.map(String), "+Inf"];
    for (const [i, bound] of bounds.entries()) {
      sum += series.counts[i]!;
      text += `${name}_bucket{${before}le="${bound}"} ${sum}\n`;
    }
    const labels = braced(series.labels);
    return `${text}${name}_sum${labels} ${series.value}\n${name}_count${labels} ${series.observations}\n`;
  }
}

/** Records the same in OpenTelemetry. Without an exporter each call does nothing, in some 10 ns. */
function mirror(name: string, shape: MetricShape, meter: Meter): (value: number, labels: Labels) => void {
  const options = { description: shape.help };
  if (shape.kind === "counter") {
    const counter = meter.createCounter(name, options);
    return (value, labels) => counter.add(value, labels as Attributes);
  }
  if (shape.kind === "gauge") {
    const gauge = meter.createGauge(name, options);
    return (value, labels) => gauge.record(value, labels as Attributes);
  }
  const advice = { explicitBucketBoundaries: [...shape.buckets!] };
  const histogram = meter.createHistogram(name, { ...options, advice });
  return (value, labels) => histogram.record(value, labels as Attributes);
}

const braced = (labels: string): string => labels && `{${labels}}`;
const escape = (text: string): string =>
  text.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n");

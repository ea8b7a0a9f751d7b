/**
 * Writes metrics as text that is valid both in OpenMetrics 1.0 and in Prometheus's own format.
 */

/** A family of metrics with one type and one meaning. All of ours are gauges. */
export interface MetricFamily {
  /** Ends with its unit, which is a base unit: `sheaf_run_waiting_seconds`. */
  readonly name: string;
  readonly help: string;
  readonly samples: readonly MetricSample[];
}

export interface MetricSample {
  readonly labels?: Readonly<Record<string, string>>;
  readonly value: number;
}

export const OPEN_METRICS_TYPE = "application/openmetrics-text; version=1.0.0; charset=utf-8";

const UNIT = /_(seconds|bytes|ratio)$/;

export function openMetricsText(families: readonly MetricFamily[]): string {
  return `${families.flatMap(linesOf).join("\n")}\n# EOF\n`;
}

function linesOf({ name, help, samples }: MetricFamily): string[] {
  const unit = UNIT.exec(name)?.[1];
  return [
    `# TYPE ${name} gauge`,
    ...(unit === undefined ? [] : [`# UNIT ${name} ${unit}`]),
    `# HELP ${name} ${escaped(help)}`,
    ...samples.map(({ labels = {}, value }) => {
      const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text)}"`);
      const shown = pairs.length === 0 ? "" : `{${pairs.join(",")}}`;
      return `${name}${shown} ${value}`;
    }),
  ];
}

function escaped(text: string): string {
  return text.replaceAll("\\", "\\\\").replaceAll("\n", "\\n").replaceAll('"', '\\"');
}

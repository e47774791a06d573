export type MetricType = 'counter' | 'gauge' | 'summary' | 'histogram'
export type Labels = Readonly<Record<string, string | number>>

/** Builds the Prometheus text format, version 0.0.4. */
export class PrometheusText {
  readonly #lines: string[] = []

  /** Adds a metric with all its samples. */
  metric(
    name: string,
    type: MetricType,
    help: string,
    samples: Iterable<readonly [labels: Labels, value: number]>,
  ): void {
    this.#head(name, type, help)
    for (const [labels, value] of samples) this.#lines.push(`${name}${labelsText(labels)} ${value}`)
  }

  /** Adds a gauge without labels. */
  gauge(name: string, help: string, value: number): void {
    this.metric(name, 'gauge', help, [[{}, value]])
  }

  /**
   * @param limits upper bounds of the buckets, ascending
   * @param counts per bucket; the last counts the values above all limits
   */
  histogram(
    name: string,
    help: string,
    limits: readonly number[],
    counts: readonly number[],
    sum: number,
  ): void {
    this.#head(name, 'histogram', help)
    let count = 0
    for (const [bucket, own] of counts.entries()) {
      count += own
      this.#lines.push(`${name}_bucket{le="${limits[bucket] ?? '+Inf'}"} ${count}`)
    }
    this.#lines.push(`${name}_sum ${sum}`, `${name}_count ${count}`)
  }

  #head(name: string, type: MetricType, help: string): void {
    this.#lines.push(`# HELP ${name} ${help.replace(/\\/g, '\\\\').replace(/\n/g, '\\n')}`)
    this.#lines.push(`# TYPE ${name} ${type}`)
  }

  toString(): string {
    return `${this.#lines.join('\n')}\n`
  }
}

function labelsText(labels: Labels): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${escaped(String(value))}"`)
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`
}

const escaped = (text: string): string =>
  text.replace(/\\/g, '\\\\').replace(/\n/g, '\\n').replace(/"/g, '\\"')

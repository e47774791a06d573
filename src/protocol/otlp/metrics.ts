import { type ProtobufField, protobufFields } from './protobuf.ts'

/** One data point of a metric. */
export interface OtlpPoint {
  readonly name: string
  /** Whether the metric is a monotonic sum. */
  readonly isCounter: boolean
  /** Whether the value is the change since the previous push. */
  readonly isDelta: boolean
  readonly value: number
  readonly attributes: ReadonlyMap<string, string>
}

/** Field numbers of OpenTelemetry's `metrics.proto`, `resource.proto` and `common.proto` (v1). */
const MetricsData = { RESOURCE_METRICS: 1 }
const ResourceMetrics = { RESOURCE: 1, SCOPE_METRICS: 2 }
const Resource = { ATTRIBUTES: 1 }
const ScopeMetrics = { METRICS: 2 }
const Metric = { NAME: 1, GAUGE: 5, SUM: 7 }
/** Gauges use the same field numbers. */
const Sum = { DATA_POINTS: 1, TEMPORALITY: 2, IS_MONOTONIC: 3 }
const DataPoint = { AS_DOUBLE: 4, AS_INT: 6, ATTRIBUTES: 7 }
const KeyValue = { KEY: 1, VALUE: 2 }
const AnyValue = { STRING: 1, BOOL: 2, INT: 3, DOUBLE: 4 }

const DELTA = 1

/**
 * Maximum number of fields read from one message, including nested ones. A kilobyte of compressed
 * input can expand to a million fields.
 */
export const MAX_FIELDS = 200_000
/** Maximum number of attributes read per resource, and per data point. */
const MAX_ATTRIBUTES = 16

type Attributes = [key: string, value: string][]

/**
 * Reads the gauges and sums of OTLP's `MetricsData`, which Kafka clients push (KIP-714). Clients send
 * no histograms. Fields beyond {@link MAX_FIELDS} are ignored.
 *
 * @throws ProtobufError if the message is malformed
 */
export const otlpPoints = (message: Buffer): Generator<OtlpPoint> =>
  new MetricsReader().read(message)

class MetricsReader {
  #fieldsLeft = MAX_FIELDS

  #fields(message: Buffer): ProtobufField[] {
    const fields = protobufFields(message, this.#fieldsLeft)
    this.#fieldsLeft -= fields.length
    return fields
  }

  *read(message: Buffer): Generator<OtlpPoint> {
    for (const { number, bytes } of this.#fields(message)) {
      if (number === MetricsData.RESOURCE_METRICS) yield* this.#pointsOfResource(bytes)
    }
  }

  *#pointsOfResource(message: Buffer): Generator<OtlpPoint> {
    const fields = this.#fields(message)
    const shared = all(fields, ResourceMetrics.RESOURCE)
      .flatMap((resource) => this.#attributesOf(this.#fields(resource), Resource.ATTRIBUTES))
      .slice(0, MAX_ATTRIBUTES)
    for (const scope of all(fields, ResourceMetrics.SCOPE_METRICS)) {
      for (const { number, bytes } of this.#fields(scope)) {
        if (number === ScopeMetrics.METRICS) yield* this.#pointsOfMetric(bytes, shared)
      }
    }
  }

  *#pointsOfMetric(message: Buffer, shared: Attributes): Generator<OtlpPoint> {
    const fields = this.#fields(message)
    const name = all(fields, Metric.NAME).at(-1)?.toString() ?? ''
    for (const { number, bytes } of fields) {
      if (number !== Metric.GAUGE && number !== Metric.SUM) continue
      const kind = this.#fields(bytes)
      const isSum = number === Metric.SUM
      const isCounter = isSum && last(kind, Sum.IS_MONOTONIC) === 1
      const isDelta = isSum && last(kind, Sum.TEMPORALITY) === DELTA
      for (const point of all(kind, Sum.DATA_POINTS)) {
        const data = this.#fields(point)
        const own = this.#attributesOf(data, DataPoint.ATTRIBUTES)
        // The budget ran out, so this point may be incomplete.
        if (this.#fieldsLeft === 0) return
        const attributes = new Map([...shared, ...own])
        yield { name, isCounter, isDelta, value: numberOf(data), attributes }
      }
    }
  }

  #attributesOf(fields: readonly ProtobufField[], number: number): Attributes {
    return all(fields, number)
      .slice(0, MAX_ATTRIBUTES)
      .map((bytes) => {
        const pair = this.#fields(bytes)
        const key = all(pair, KeyValue.KEY).at(-1)?.toString() ?? ''
        const value = all(pair, KeyValue.VALUE).at(-1)
        return [key, value === undefined ? '' : textOf(this.#fields(value).at(-1))]
      })
  }
}

function numberOf(data: readonly ProtobufField[]): number {
  const field = data.findLast(
    ({ number }) => number === DataPoint.AS_DOUBLE || number === DataPoint.AS_INT,
  )
  if (field === undefined || field.bytes.length !== 8) return 0
  if (field.number === DataPoint.AS_DOUBLE) return field.bytes.readDoubleLE()
  return Number(field.bytes.readBigInt64LE())
}

function textOf(field: ProtobufField | undefined): string {
  switch (field?.number) {
    case AnyValue.STRING:
      return field.bytes.toString()
    case AnyValue.BOOL:
      return String(field.value !== 0)
    case AnyValue.INT:
      return String(field.value)
    case AnyValue.DOUBLE:
      return field.bytes.length === 8 ? String(field.bytes.readDoubleLE()) : ''
    default:
      return ''
  }
}

const all = (fields: readonly ProtobufField[], wanted: number): Buffer[] =>
  fields.filter(({ number }) => number === wanted).map(({ bytes }) => bytes)

const last = (fields: readonly ProtobufField[], wanted: number): number | undefined =>
  fields.findLast(({ number }) => number === wanted)?.value
